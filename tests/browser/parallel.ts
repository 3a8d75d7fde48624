import { sharedStage } from "./stage.ts";

/** Of all tests in `parallel/`. */
export const stage = sharedStage();
