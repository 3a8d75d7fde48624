import { sharedStage } from "./stage.ts";

export const stage = sharedStage();
