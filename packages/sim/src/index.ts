// What other packages' tests borrow from the simulator.
export { drain, VirtualClock } from "./world/virtual-clock.ts";
