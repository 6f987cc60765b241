// A member in each thread of `deno serve`.
import "./member.mjs";

export default { fetch: () => new Response() };
