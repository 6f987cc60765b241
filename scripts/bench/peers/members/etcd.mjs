/** An etcd election through the etcd3 client. */
export function join({ index, port, timeout }, load) {
  const { Etcd3 } = load("etcd3");
  const client = new Etcd3({ hosts: `http://127.0.0.1:${port}` });
  const election = client.election("leader", timeout / 1000);
  let [leading, ended, current] = [false, false, undefined];
  const stand = () => {
    const own = current = election.campaign(String(index));
    let hasFailed = false;
    own.on("elected", () => leading ||= !hasFailed);
    own.on("error", () => {
      // A campaign can report one failure twice, and only one may follow it.
      if (hasFailed) return;
      [hasFailed, leading] = [true, false];
      if (!ended) setTimeout(stand, 100);
    });
  };
  stand();
  return {
    leads: () => leading,
    async stop() {
      [ended, leading] = [true, false];
      await current.resign();
    },
  };
}
