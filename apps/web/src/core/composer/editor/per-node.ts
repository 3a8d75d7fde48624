/** Computes once for each node. A key changes one line, and the others stay the same objects. */
export function perNode<Node extends object, Value>(
  compute: (node: Node) => Value,
): (node: Node) => Value {
  const known = new WeakMap<Node, Value>();
  return (node) => {
    if (!known.has(node)) known.set(node, compute(node));
    return known.get(node) as Value;
  };
}
