/** Carries out the steps that {@code Brain} has decided on. Start reading at {@code StepRunner}. */
package sh.crit.e2d.core.internal.engine.step;
