// A lone leader that closes. It prints the reason that the BroadcastChannel gives, and ends only then.
import { Democracy } from "./package/mod.js";

const channel = new BroadcastChannel("democracy");
channel.onmessage = ({ data }) => {
  if (data.type !== "resigned") return;
  console.log(data.reason);
  channel.close();
};
const democracy = new Democracy({ source: "127.0.0.1:0", peers: [], timeout: 5000, quarantine: "until-idle" });
await democracy.lead(() => {});
await democracy.close();
