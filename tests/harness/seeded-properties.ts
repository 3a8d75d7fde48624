// A property runs as many cases as it asks for, however busy the machine is. They are the same
// cases in every run. Only the soak draws new ones.
import * as fc from "fast-check";
import { IS_SOAK } from "./soak.ts";

if (!IS_SOAK) fc.configureGlobal({ seed: 1 });
