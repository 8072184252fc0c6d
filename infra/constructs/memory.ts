import { CfnCondition, CfnOutput, CfnParameter, Fn, type Stack, Token } from 'aws-cdk-lib';
import { fullMemory, type MemorySize, memoryCapName, memorySizes } from './settings.ts';

/** Returns the memory that a function gets, in MB: what it wants, or the cap if that is lower. */
export type FitMemory = (wanted: MemorySize) => number;

/**
 * A new account can refuse functions above 512 MB. Without a fixed `cap`, a CloudFormation stack parameter sets one, which
 * both setup and the CDK keep on an update.
 */
export function memoryOf(stack: Stack, cap: MemorySize | undefined): FitMemory {
  if (cap !== undefined) {
    new CfnOutput(stack, memoryCapName, { value: String(cap) });
    return (wanted) => Math.min(wanted, cap);
  }
  const { value } = new CfnParameter(stack, memoryCapName, {
    type: 'Number',
    default: fullMemory,
    allowedValues: memorySizes.map(String),
    description: 'The most memory that a function gets, in MB. Lower it only if Lambda refuses the default.',
  });
  // CloudFormation has no minimum function, so each lower cap gets a condition.
  const caps = memorySizes
    .filter((size) => size < fullMemory)
    .map((size) => {
      const expression = Fn.conditionEquals(value, String(size));
      return { size, condition: new CfnCondition(stack, `${memoryCapName}Is${size}`, { expression }).logicalId };
    });
  return (wanted) =>
    caps
      .filter(({ size }) => size < wanted)
      .reduce<number>((other, { size, condition }) => Token.asNumber(Fn.conditionIf(condition, size, other)), wanted);
}
