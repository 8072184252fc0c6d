/** The path in a local module source. Terraform reads backslashes as slashes on every system, and Terragrunt ignores a query such as `?ref=`. */
export const localSourcePath = (source: string): string => source.replace(/\\+/g, '/').replace(/\?.*/s, '');
