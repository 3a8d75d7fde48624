// Every route of the HTTP port. A new one is a file in routes/ and a line here.
import type { Route } from "./route.ts";
import { page } from "./routes/page.ts";
import { livez, metrics, readyz } from "./routes/probes.ts";
import { session } from "./routes/session.ts";

export const ROUTES = [livez, readyz, metrics, session, page] as const;

/** All that the routes need together. The compiler holds server.ts to it. */
export type RouteParts = typeof ROUTES extends readonly Route<infer Parts>[] ? Parts : never;
