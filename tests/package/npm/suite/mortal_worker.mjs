// The election's worker; it dies on request.
import "@polis/democracy/worker";

new BroadcastChannel("mortal viewed worker").onmessage = () => {
  throw new Error("The test ends this worker");
};
