/** Adds the tool's row to the descriptions. Import it first: other modules read them when they load. */
import { stackTools } from '../../../../shared/iac/stack-tools.ts';
import { tables } from './description.ts';

Object.assign(stackTools, { tables });
