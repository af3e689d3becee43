import type { KubeObject } from '../api/object.js'

export type EventObject = KubeObject & { apiVersion?: string; kind?: string }

/** Writes core/v1 Events and counts repeats in one event, as client-go does. It never throws or blocks. */
export interface EventRecorder {
  /** `fieldPath` identifies a part of the object, such as "spec.containers{web}". */
  event(about: EventObject, type: 'Normal' | 'Warning', reason: string, message: string, fieldPath?: string): void
}

/** Writes Events in the style of events.k8s.io, which have an action and record repeats as a series (KEP-383). */
export interface ActionRecorder {
  event(about: EventObject, type: 'Normal' | 'Warning', reason: string, message: string, doing: EventAction): void
}

export interface EventAction {
  /** The operation that the event is about, such as "Binding". */
  readonly action: string
  /** A second object that takes part, such as the pod that preempts. */
  readonly related?: EventObject
  /** Replaces the recorder's component. Each scheduler profile reports under its own name. */
  readonly component?: string
}
