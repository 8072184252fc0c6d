/** Amounts of memory as users write them. `4G` and `4Gi` mean `4GiB`, as for Docker and Kubernetes. */

const powers = { m: 2, g: 3, t: 4 } as const;

export const memorySizeRule = 'It must be a size with a unit, such as 4GiB, 4G or 512MiB.';

/** In bytes. Undefined unless the text follows {@link memorySizeRule}. */
export function parseMemory(text: string): number | undefined {
  const [, figure, prefix, suffix] = /^(\d{1,9}(?:\.\d+)?) ?([mgt])(i|ib|b)?$/.exec(text.trim().toLowerCase()) ?? [];
  const bytes = Math.round(Number(figure) * (suffix === 'b' ? 1000 : 1024) ** powers[prefix as keyof typeof powers]);
  return bytes > 0 ? bytes : undefined;
}

export function formatMemory(bytes: number): string {
  const mebibytes = Math.ceil(bytes / 1024 ** 2);
  return mebibytes < 1024 ? `${mebibytes} MiB` : `${Number((mebibytes / 1024).toFixed(2))} GiB`;
}
