import { ownStage } from "../stage.ts";

export const stage = ownStage();
