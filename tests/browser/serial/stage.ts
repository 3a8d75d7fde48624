import { ownStage } from "../stage.ts";

/** Of all tests in this folder. */
export const stage = ownStage();
