import { t } from "../../text/t.ts";
import { useBlocked, useChat, useShown } from "../common/chat-context.ts";
import { plainName } from "../common/format.ts";
import { useAction, useLoaded } from "../common/hooks.ts";
import { type Closable, Modal } from "../common/modal.tsx";
import { Alert, Button, PrimaryButton } from "../common/parts.tsx";
import { enterRoom } from "../common/route.ts";
import { Person } from "./person.tsx";

interface PersonDialogProps extends Closable {
  readonly accountId: number;
  readonly name: string;
}

export function PersonDialog({ accountId, name, onClose }: PersonDialogProps) {
  const { client, accountId: ownId } = useChat();
  const isBlocked = useBlocked().has(accountId);
  const { run, problem } = useAction();
  const loaded = useLoaded(() => client.call("getAccount", { accountId }), accountId);
  const account = loaded.value?.account;
  const username = account?.username ?? "";
  useShown([accountId]);
  const message = () => run(() => enterRoom(client.call("openDirect", { username }), onClose));
  const block = () => run(() => client.call("block", { username, blocked: !isBlocked }));
  return (
    <Modal title={plainName(name)} onClose={onClose}>
      <Alert text={problem || loaded.problem} />
      {account !== undefined && (
        <div className="line">
          <Person account={account} />
        </div>
      )}
      {account?.deleted === false && (
        <p className="row-buttons">
          <PrimaryButton label={t("directory.write")} onClick={message} />
          {accountId !== ownId && (
            <Button label={t(isBlocked ? "members.unblock" : "members.block")} onClick={block} />
          )}
        </p>
      )}
    </Modal>
  );
}
