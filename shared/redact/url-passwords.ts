/**
 * Masks passwords by their position in a URL. They are not registered with the redactor: the password of `postgres://postgres:postgres@db`
 * would hide that word everywhere, and refuse every resource that has it in its name.
 */

/** Users paste passwords with `@`, `/` and `#` unescaped. Does not match image digests, or a port (even an empty one) before a path that contains `@`. */
const inUserinfo =
  /(?!(?<=https?):\/\/[^\s:/]{0,256}:[/?#])(:\/\/[^\s:/?#"\\[]{0,256}:)(?!(?:\d+|\$\{[^}]*\})[/?#,;])([^\s"\\/?#]{1,4096}|[^\s"\\@]{1,128})(?=@(?!sha256:))/gi;
/**
 * The rest of a password such as `p@ss/word`, whose middle looks like a host. An `@` in a query parameter, or in the path of a web address
 * with a real domain, does not end a password: the host must stay visible.
 */
const restOfPassword =
  /:\[REDACTED\](?!(?<=https?:\/\/[^\s/]{0,270})@[\w-]+\.)@(?:(?!:\/\/|\?\w+=)[^\s"\\]){1,128}(?=@)/gi;
const inQuery = /([?&;](?:password|passwd|pass|pwd)=)([^\s"`\\&;#]+)/gi;

/** `${lines.db.password}` and `{password}` are placeholders, not passwords. */
const placeholder = /^\$?\{[^{}]*\}$/;

const masked = (whole: string, before: string, password: string): string =>
  placeholder.test(password) ? whole : `${before}[REDACTED]`;

/** The text with the password of each URL in it masked. */
export const maskUrlPasswords = (text: string): string =>
  text.includes('://')
    ? text.replace(inUserinfo, masked).replace(restOfPassword, ':[REDACTED]').replace(inQuery, masked)
    : text;

export const hasUrlPassword = (text: string): boolean => maskUrlPasswords(text) !== text;
