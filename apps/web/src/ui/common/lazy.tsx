import { type FC, lazy, Suspense } from "react";
import { retryImport } from "./retry-import.ts";

const loaders: (() => Promise<unknown>)[] = [];

/** A component that stays out of the first download. Declare it in the module that uses it. */
export function lazyPart<Props extends object>(
  load: () => Promise<FC<Props>>,
  Fallback: FC<NoInfer<Props>> = () => null,
) {
  loaders.push(load);
  const Part = lazy(async () => ({ default: await retryImport(load) }));
  return (props: Props) => (
    <Suspense fallback={<Fallback {...props} />}>
      <Part {...props} />
    </Suspense>
  );
}

/** Fetches all lazy parts early, in case the node that served the page dies. */
export function fetchParts(): void {
  for (const load of loaders) load().catch(() => {});
}
