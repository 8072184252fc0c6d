const unescapeHtml = (text = ''): string =>
  text.replaceAll(/&#(\d+);/g, (_, code: string) => String.fromCharCode(Number(code)));

/** Acts as a user's browser: opens a page, submits its first form if it has one, and follows redirects. */
export async function browse(url: string): Promise<Response> {
  const page = await fetch(url);
  const [, action, name = '', value] =
    /<form [^>]*action="([^"]*)".*?<input [^>]*name="(\w+)" value="([^"]*)"/s.exec(await page.clone().text()) ?? [];
  return action === undefined
    ? page
    : fetch(unescapeHtml(action), { method: 'POST', body: new URLSearchParams({ [name]: unescapeHtml(value) }) });
}
