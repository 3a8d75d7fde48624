// User groups such as @backend.

import {
  LIMITS,
  namesIn,
  type ParleyClient,
  ParleyError,
  peopleOfGroup,
  saveUserGroup,
  type UserGroup,
} from "@parley/client/browser";
import { useChat } from "../../../ui/chat-context.ts";
import { confirm } from "../../../ui/confirm.tsx";
import { Field } from "../../../ui/form.tsx";
import { folded } from "../../../ui/format.ts";
import { Menu } from "../../../ui/menu.tsx";
import { PrimaryButton } from "../../../ui/parts.tsx";
import {
  type Asked,
  NamesField,
  SearchTable,
  type TabProps,
  useAsk,
  useEntrance,
  useRows,
} from "./parts.tsx";
import { t } from "./texts.ts";

export function Groups({ run }: TabProps) {
  const { client } = useChat();
  const hasProvider = Boolean(useEntrance()?.provider);
  const list = useRows(async ({ text }) => {
    const { groups } = await client.call("listUserGroups");
    return [groups.filter(({ name }) => folded(`@${name}`).includes(folded(text.trim()))), ""];
  });
  const ask = useAsk(list.reload);
  const edit = (group?: UserGroup) =>
    run(async () => ask(await groupForm(client, hasProvider, group)));
  const remove = async ({ id: groupId, name }: UserGroup) => {
    const question = {
      title: t("teams.deleteQuestion", { name }),
      text: t("teams.deleteText"),
      action: t("teams.delete"),
    };
    if (await confirm(question))
      await run(() => client.call("deleteUserGroup", { groupId }).then(list.reload));
  };
  const menu = (group: UserGroup) => (
    <Menu
      label={t("table.manage", { name: group.name })}
      items={[
        { label: t("teams.edit"), onSelect: () => edit(group) },
        { label: t("teams.delete"), isDanger: true, onSelect: () => remove(group) },
      ]}
    />
  );
  const nameCell = ({ name, claim, provisioned }: UserGroup) => (
    <>
      <bdi>@{name}</bdi> <small>{provisioned ? t("staff.provisioned") : claim}</small>
    </>
  );
  return (
    <SearchTable
      list={list}
      searchLabel={t("teams.search")}
      keyOf={({ id }) => id}
      columns={[
        [t("teams.group"), nameCell],
        [t("console.people"), ({ memberCount }) => memberCount],
        [t("console.rooms"), roomsText],
        ["", menu],
      ]}
    >
      <PrimaryButton label={t("teams.new")} onClick={() => edit()} />
    </SearchTable>
  );
}

function roomsText(group?: UserGroup): string {
  return group?.rooms.map(({ name }) => `#${name}`).join(", ") ?? "";
}

async function groupForm(
  client: ParleyClient,
  hasProvider: boolean,
  group?: UserGroup,
): Promise<Asked> {
  const before = new Set(
    group && (await peopleOfGroup(client, group.id)).map(({ username }) => username),
  );
  return {
    title: group ? t("teams.edit") : t("teams.new"),
    fields: (
      <>
        <Field
          label={t("staff.name")}
          hint={t("teams.nameHint")}
          name="name"
          defaultValue={group?.name}
          required
        />
        <NamesField label={t("teams.people")} names={[...before].join(" ")} />
        <Field
          label={t("teams.rooms")}
          hint={t("teams.roomsHint")}
          name="rooms"
          defaultValue={roomsText(group)}
        />
        {hasProvider && (
          <Field
            label={t("teams.claim")}
            hint={t("teams.claimHint")}
            name="claim"
            defaultValue={group?.claim}
          />
        )}
      </>
    ),
    action: t("app.save"),
    async submit(value) {
      const after = new Set(namesIn(value("names")));
      const named = value("rooms")
        .split(",")
        .map((name) => name.trim().replace(/^#/, ""))
        .filter(Boolean);
      const isSame = value("rooms") === roomsText(group);
      await saveUserGroup(client, {
        groupId: group?.id ?? 0,
        name: value("name"),
        claim: hasProvider ? value("claim") : undefined,
        rooms: isSame
          ? undefined
          : { ids: await Promise.all(named.map((name) => roomIdOf(client, name))) },
        add: [...after].filter((name) => !before.has(name)),
        remove: [...before].filter((name) => !after.has(name)),
      });
      return null;
    },
  };
}

async function roomIdOf(client: ParleyClient, name: string): Promise<number> {
  const { rooms } = await client.call("listPublicRooms", {
    text: name,
    pageSize: LIMITS.roomsPageMax,
  });
  const room = rooms.find((one) => folded(one.name) === folded(name));
  if (room === undefined) throw new ParleyError("INVALID_ARGUMENT", t("teams.noRoom", { name }));
  return room.id;
}
