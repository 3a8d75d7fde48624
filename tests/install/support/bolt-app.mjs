// An app as a team would write it. It answers a mention, a command and a button.
import { App } from "@slack/bolt";

const [slackApiUrl, token, appToken] = process.argv.slice(2);
const app = new App({ token, appToken, socketMode: true, clientOptions: { slackApiUrl } });
const button = { type: "button", action_id: "ship", text: { type: "plain_text", text: "Ship" } };

app.event("app_mention", async ({ event, say }) => {
  const [number] = /\d+$/.exec(event.text);
  console.log(`mention ${number}`);
  await say(`heard ${number}`);
});
app.command("/deploy", async ({ ack, command, say }) => {
  await ack();
  const question = { type: "section", text: { type: "mrkdwn", text: `ship ${command.text}?` } };
  const actions = { type: "actions", elements: [{ ...button, value: command.text }] };
  await say({ text: "Ship?", blocks: [question, actions] });
});
app.action("ship", async ({ ack, action, respond }) => {
  await ack();
  await respond({ replace_original: true, text: `shipped ${action.value}` });
});
app.receiver.client.on("connected", () => console.log("connected"));
await app.start();
