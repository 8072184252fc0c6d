import { CfnCondition, CfnParameter, Fn, Stack, Token } from 'aws-cdk-lib';
import type { Construct } from 'constructs';

/**
 * How many messages of each queue are processed at once. The mappings enforce it: a new account has no concurrency to
 * reserve, and a throttled invocation can cost its message a receive. Two limits are CloudFormation stack parameters,
 * so that they can fit a small account quota.
 */
export function concurrencyOf(scope: Construct): Readonly<Record<'control' | 'lines' | 'dead', number>> {
  const stack = Stack.of(scope);
  const parameter = (name: string, what: string, byDefault: number): number => {
    const { value } = new CfnParameter(stack, name, {
      type: 'Number',
      default: byDefault,
      minValue: 2,
      maxValue: 1000,
      description: `${what} processed at once.`,
    });
    // A Ref is a string, which CloudFormation converts and MiniStack does not. The default therefore stays a literal number.
    const isDefault = new CfnCondition(stack, `${name}IsDefault`, {
      expression: Fn.conditionEquals(value, String(byDefault)),
    });
    return Token.asNumber(Fn.conditionIf(isDefault.logicalId, byDefault, value));
  };
  return {
    control: parameter('ControlConcurrency', 'Control steps', 10),
    lines: parameter('LineConcurrency', 'Lines', 50),
    dead: 2,
  };
}
