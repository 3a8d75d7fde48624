import { type FC, lazy, Suspense, useState } from "react";
import { retryImport } from "./retry-import.ts";

const loaders: (() => Promise<unknown>)[] = [];

/** A component that stays out of the first download. Declare it in the module that uses it. */
export function lazyPart<Props extends object>(
  load: () => Promise<FC<Props>>,
  Fallback: FC<NoInfer<Props>> = () => null,
) {
  let loaded: FC<Props> | undefined;
  const keep = async () => (loaded = await load());
  loaders.push(keep);
  const Late = lazy(async () => ({ default: await retryImport(keep) }));
  return function LazyPart(props: Props) {
    // `lazy` suspends even if the code is here, and keys typed meanwhile would go astray.
    const [Part] = useState(() => loaded ?? Late);
    return (
      <Suspense fallback={<Fallback {...props} />}>
        <Part {...props} />
      </Suspense>
    );
  };
}

/** For a part in a folder `on-demand`, which few people ever open. Only they fetch it. */
export function partOnDemand<Props extends object>(...parts: Parameters<typeof lazyPart<Props>>) {
  const Part = lazyPart(...parts);
  loaders.pop();
  return Part;
}

/** Fetches all lazy parts early, in case the node that served the page dies. */
export function fetchParts(): void {
  for (const load of loaders) load().catch(() => {});
}
