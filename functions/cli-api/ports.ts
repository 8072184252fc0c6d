import type { BasePorts, Ports } from '../../shared/runtime/ports.ts';

/** The function's dependencies. It uses the code host and the bucket only to read the policy. */
export type CliApiPorts = BasePorts & Pick<Ports, 'codeHost' | 'objects' | 'redactor'>;
