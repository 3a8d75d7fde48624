export { drain, VirtualClock } from "@parley/sim";
