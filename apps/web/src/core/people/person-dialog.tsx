import { serverNowMs, useAccount, useBlocked, useChat, useShown } from "../../ui/chat-context.ts";
import { confirm } from "../../ui/confirm.tsx";
import { momentName, plainName } from "../../ui/format.ts";
import { useAction, useLoaded } from "../../ui/hooks.ts";
import type { Closable } from "../../ui/modal.tsx";
import { Alert, Button, PrimaryButton } from "../../ui/parts.tsx";
import { Popover } from "../../ui/popover.tsx";
import { enterRoom } from "../../ui/route.ts";
import { t } from "./later-texts.ts";
import { Person } from "./person.tsx";
import { statusText, useStatus } from "./status.tsx";

interface PersonDialogProps extends Closable {
  readonly accountId: number;
  readonly name: string;
  readonly anchor?: Element | undefined;
}

export function PersonDialog({ accountId, name, anchor, onClose }: PersonDialogProps) {
  const chat = useChat();
  const { client, accountId: ownId } = chat;
  const isBlocked = useBlocked().has(accountId);
  const { run, problem } = useAction();
  const loaded = useLoaded(() => client.call("getAccount", { accountId }), accountId);
  const account = loaded.value?.account;
  const live = useAccount(accountId, account);
  const status = useStatus(live);
  const username = account?.username ?? "";
  useShown([accountId]);
  const message = () => run(() => enterRoom(client.call("openDirect", { username }), onClose));
  const block = () => run(() => client.call("block", { username, blocked: !isBlocked }));
  const removePicture = async () =>
    (await confirm({ title: t("picture.confirm", { name }), action: t("picture.remove") })) &&
    run(() => client.call("setAvatar", { accountId }).then(loaded.reload));
  return (
    <Popover
      label={plainName(name)}
      anchor={anchor}
      align="start"
      className="card"
      onClose={onClose}
    >
      <Alert text={problem || loaded.problem} />
      <div className="who">
        {account ? <Person account={account} /> : <bdi>{plainName(name)}</bdi>}
      </div>
      {status && (
        <p className="status">
          <bdi>{statusText(status)}</bdi>
          <small>
            {t("status.until", { when: momentName(status.untilMs, serverNowMs(chat)) })}
          </small>
        </p>
      )}
      {account?.deleted === false && (
        <p className="row-buttons">
          <PrimaryButton label={t("directory.write")} onClick={message} />
          {accountId !== ownId && (
            <Button label={t(isBlocked ? "members.unblock" : "members.block")} onClick={block} />
          )}
        </p>
      )}
      {client.account?.owner && live?.avatarVersion !== undefined && (
        <Button className="quiet danger" label={t("picture.remove")} onClick={removePicture} />
      )}
    </Popover>
  );
}
