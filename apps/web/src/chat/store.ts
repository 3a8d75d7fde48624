import { View } from "@parley/client/browser";

/** State that the UI subscribes to, and whose changes anyone may announce. */
export class Store extends View {
  notify(): void {
    this.changed();
  }
}
