import { expect, test, vi } from "vitest";
import type { ParleyClient } from "../client.ts";
import { BlockedAccounts } from "./blocking.ts";

test("a list that failed to load is loaded once more on reconnecting", async () => {
  const call = vi.fn().mockRejectedValueOnce(new Error("offline"));
  call.mockResolvedValue({ accounts: [{ id: 7 }], revision: 1 });
  const onState = vi.fn();
  const client = { call, onState } as unknown as ParleyClient;
  const blocked = new BlockedAccounts(client, { onEvents: vi.fn(), onReset: vi.fn() });
  await vi.waitFor(() => {
    onState.mock.lastCall?.[0]({ hasQuorum: true });
    expect([...blocked.getSnapshot()]).toEqual([7]);
  });
  expect(call).toHaveBeenCalledTimes(2);
});
