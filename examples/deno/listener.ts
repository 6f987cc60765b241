import type { BroadcastPost } from "@polis/democracy";

const channel = new BroadcastChannel("democracy");
channel.onmessage = ({ data }: MessageEvent<BroadcastPost>) => {
  if (data.election) return; // a named election, or a job's
  if (data.type === "state" || data.type === "leader") {
    console.log(`The worker hears that ${data.leader?.id ?? "nobody"} leads`);
  }
};
channel.postMessage({ type: "query" });
