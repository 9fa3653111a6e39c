/** Finds the credentials that HTTP headers carry, in traffic and in what programs print. */

const NAMES = [
  "(?:proxy-)?authorization",
  "(?:set-)?cookie",
  String.raw`(?:\w{1,20}-){0,3}api-?key`,
  String.raw`(?:\w{1,20}-){0,3}(?:auth|access|security|session|private|vault|csrf|xsrf)-token`,
].join("|");
/** As on the wire, or as `curl -v` prints it. */
const HEADER_LINE = new RegExp(String.raw`^(?:[<>] )?(${NAMES}):[ \t]*([^\r\n]+)`, "gim");
/** As JSON, Node.js and Python print a map of headers. */
const QUOTED_HEADER = new RegExp(String.raw`\b(${NAMES})["']?: ?(?:\[ ?)?["']([^"'\r\n]+)["']`, "gi");

/** What follows a scheme such as `Bearer`. `Basic` has a password inside, which may occur alone too. */
function authorizationParts(value: string): string[] {
  const credentials = value.replace(/^[\w-]+ +/, "");
  if (!/^basic +([a-z\d+/]{4})*([a-z\d+/]{2}==|[a-z\d+/]{3}=)?$/i.test(value)) return [credentials];
  return [credentials, atob(credentials).replace(/^[^:]*:/, "")];
}

const cookieValue = (pair: string): string => pair.slice(pair.indexOf("=") + 1).trim();

function partsOf(name: string, value: string): string[] {
  if (name.endsWith("authorization")) return authorizationParts(value);
  if (name === "cookie") return value.split(";").map(cookieValue);
  // Attributes such as `Expires` follow the first pair.
  return name === "set-cookie" ? value.split(";", 1).map(cookieValue) : [value];
}

export function credentialsIn(text: string): string[] {
  if (!text.includes(":")) return [];
  const headers = [...text.matchAll(HEADER_LINE), ...text.matchAll(QUOTED_HEADER)];
  return headers.flatMap(([, name = "", value = ""]) => partsOf(name.toLowerCase(), value.trim()));
}
