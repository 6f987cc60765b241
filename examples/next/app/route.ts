export { GET } from "./member/route";
