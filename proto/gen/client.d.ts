import * as $protobuf from "protobufjs/minimal.js";
import Long = require("long");

/** Namespace gaios. */
export namespace gaios {

    /** Namespace client. */
    namespace client {

        /** Namespace v1. */
        namespace v1 {

            /**
             * Properties of a ClientFrame.
             * @deprecated Use gaios.client.v1.ClientFrame.$Properties instead.
             */
            interface IClientFrame extends gaios.client.v1.ClientFrame.$Properties {
            }

            /** Represents a ClientFrame. */
            class ClientFrame {

                /**
                 * Constructs a new ClientFrame.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: gaios.client.v1.ClientFrame.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ClientFrame hello. */
                hello: gaios.client.v1.Hello;

                /** ClientFrame requests. */
                requests: gaios.client.v1.Request[];

                /** ClientFrame ping. */
                ping: boolean;

                /** ClientFrame refusedCalls. */
                refusedCalls: number;

                /** ClientFrame cancelled. */
                cancelled: number[];

                /** ClientFrame seenMs. */
                seenMs: number;

                /**
                 * Encodes the specified ClientFrame message. Does not implicitly {@link gaios.client.v1.ClientFrame.verify|verify} messages.
                 * @param message ClientFrame message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: gaios.client.v1.ClientFrame.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ClientFrame message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {gaios.client.v1.ClientFrame & gaios.client.v1.ClientFrame.$Shape} ClientFrame
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): gaios.client.v1.ClientFrame & gaios.client.v1.ClientFrame.$Shape;
            }

            namespace ClientFrame {

                /** Properties of a ClientFrame. */
                interface $Properties {

                    /** ClientFrame hello */
                    hello?: gaios.client.v1.Hello.$Properties;

                    /** ClientFrame requests */
                    requests?: gaios.client.v1.Request.$Properties[];

                    /** ClientFrame ping */
                    ping?: boolean;

                    /** ClientFrame refusedCalls */
                    refusedCalls?: number;

                    /** ClientFrame cancelled */
                    cancelled?: number[];

                    /** ClientFrame seenMs */
                    seenMs?: number;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a ClientFrame. */
                type $Shape = gaios.client.v1.ClientFrame.$Properties;
            }

            /**
             * Properties of a NodeFrame.
             * @deprecated Use gaios.client.v1.NodeFrame.$Properties instead.
             */
            interface INodeFrame extends gaios.client.v1.NodeFrame.$Properties {
            }

            /** Represents a NodeFrame. */
            class NodeFrame {

                /**
                 * Constructs a new NodeFrame.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: gaios.client.v1.NodeFrame.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** NodeFrame welcome. */
                welcome: gaios.client.v1.Welcome;

                /** NodeFrame refusal. */
                refusal: gaios.client.v1.Failure;

                /** NodeFrame answers. */
                answers: gaios.client.v1.Answer[];

                /** NodeFrame routes. */
                routes: gaios.client.v1.Route[];

                /** NodeFrame nodes. */
                nodes: gaios.client.v1.NodeUrl[];

                /** NodeFrame fragment. */
                fragment: Uint8Array;

                /** NodeFrame isLastFragment. */
                isLastFragment: boolean;

                /** NodeFrame downNodeIds. */
                downNodeIds: number[];

                /** NodeFrame seenMs. */
                seenMs: number;

                /**
                 * Encodes the specified NodeFrame message. Does not implicitly {@link gaios.client.v1.NodeFrame.verify|verify} messages.
                 * @param message NodeFrame message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: gaios.client.v1.NodeFrame.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a NodeFrame message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {gaios.client.v1.NodeFrame & gaios.client.v1.NodeFrame.$Shape} NodeFrame
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): gaios.client.v1.NodeFrame & gaios.client.v1.NodeFrame.$Shape;
            }

            namespace NodeFrame {

                /** Properties of a NodeFrame. */
                interface $Properties {

                    /** NodeFrame welcome */
                    welcome?: gaios.client.v1.Welcome.$Properties;

                    /** NodeFrame refusal */
                    refusal?: gaios.client.v1.Failure.$Properties;

                    /** NodeFrame answers */
                    answers?: gaios.client.v1.Answer.$Properties[];

                    /** NodeFrame routes */
                    routes?: gaios.client.v1.Route.$Properties[];

                    /** NodeFrame nodes */
                    nodes?: gaios.client.v1.NodeUrl.$Properties[];

                    /** NodeFrame fragment */
                    fragment?: Uint8Array;

                    /** NodeFrame isLastFragment */
                    isLastFragment?: boolean;

                    /** NodeFrame downNodeIds */
                    downNodeIds?: number[];

                    /** NodeFrame seenMs */
                    seenMs?: number;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a NodeFrame. */
                type $Shape = gaios.client.v1.NodeFrame.$Properties;
            }

            /**
             * Properties of a Hello.
             * @deprecated Use gaios.client.v1.Hello.$Properties instead.
             */
            interface IHello extends gaios.client.v1.Hello.$Properties {
            }

            /** Represents a Hello. */
            class Hello {

                /**
                 * Constructs a new Hello.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: gaios.client.v1.Hello.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Hello versionMin. */
                versionMin: number;

                /** Hello versionMax. */
                versionMax: number;

                /** Hello token. */
                token: string;

                /** Hello takesFragments. */
                takesFragments: boolean;

                /**
                 * Encodes the specified Hello message. Does not implicitly {@link gaios.client.v1.Hello.verify|verify} messages.
                 * @param message Hello message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: gaios.client.v1.Hello.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Hello message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {gaios.client.v1.Hello & gaios.client.v1.Hello.$Shape} Hello
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): gaios.client.v1.Hello & gaios.client.v1.Hello.$Shape;
            }

            namespace Hello {

                /** Properties of a Hello. */
                interface $Properties {

                    /** Hello versionMin */
                    versionMin?: number;

                    /** Hello versionMax */
                    versionMax?: number;

                    /** Hello token */
                    token?: string;

                    /** Hello takesFragments */
                    takesFragments?: boolean;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a Hello. */
                type $Shape = gaios.client.v1.Hello.$Properties;
            }

            /**
             * Properties of a Welcome.
             * @deprecated Use gaios.client.v1.Welcome.$Properties instead.
             */
            interface IWelcome extends gaios.client.v1.Welcome.$Properties {
            }

            /** Represents a Welcome. */
            class Welcome {

                /**
                 * Constructs a new Welcome.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: gaios.client.v1.Welcome.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Welcome version. */
                version: number;

                /** Welcome nodeId. */
                nodeId: number;

                /** Welcome clusterName. */
                clusterName: string;

                /** Welcome maxClockSkewMs. */
                maxClockSkewMs: number;

                /** Welcome maxClockDriftPpm. */
                maxClockDriftPpm: number;

                /** Welcome subject. */
                subject: string;

                /** Welcome machines. */
                machines: gaios.client.v1.KeyedMachine[];

                /** Welcome expiresMs. */
                expiresMs: number;

                /** Welcome electionTimeoutMs. */
                electionTimeoutMs: number;

                /** Welcome isDebugged. */
                isDebugged: boolean;

                /**
                 * Encodes the specified Welcome message. Does not implicitly {@link gaios.client.v1.Welcome.verify|verify} messages.
                 * @param message Welcome message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: gaios.client.v1.Welcome.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Welcome message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {gaios.client.v1.Welcome & gaios.client.v1.Welcome.$Shape} Welcome
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): gaios.client.v1.Welcome & gaios.client.v1.Welcome.$Shape;
            }

            namespace Welcome {

                /** Properties of a Welcome. */
                interface $Properties {

                    /** Welcome version */
                    version?: number;

                    /** Welcome nodeId */
                    nodeId?: number;

                    /** Welcome clusterName */
                    clusterName?: string;

                    /** Welcome maxClockSkewMs */
                    maxClockSkewMs?: number;

                    /** Welcome maxClockDriftPpm */
                    maxClockDriftPpm?: number;

                    /** Welcome subject */
                    subject?: string;

                    /** Welcome machines */
                    machines?: gaios.client.v1.KeyedMachine.$Properties[];

                    /** Welcome expiresMs */
                    expiresMs?: number;

                    /** Welcome electionTimeoutMs */
                    electionTimeoutMs?: number;

                    /** Welcome isDebugged */
                    isDebugged?: boolean;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a Welcome. */
                type $Shape = gaios.client.v1.Welcome.$Properties;
            }

            /**
             * Properties of a KeyedMachine.
             * @deprecated Use gaios.client.v1.KeyedMachine.$Properties instead.
             */
            interface IKeyedMachine extends gaios.client.v1.KeyedMachine.$Properties {
            }

            /** Represents a KeyedMachine. */
            class KeyedMachine {

                /**
                 * Constructs a new KeyedMachine.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: gaios.client.v1.KeyedMachine.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** KeyedMachine smId. */
                smId: number;

                /** KeyedMachine groups. */
                groups: number;

                /** KeyedMachine derivesKeys. */
                derivesKeys: boolean;

                /**
                 * Encodes the specified KeyedMachine message. Does not implicitly {@link gaios.client.v1.KeyedMachine.verify|verify} messages.
                 * @param message KeyedMachine message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: gaios.client.v1.KeyedMachine.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a KeyedMachine message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {gaios.client.v1.KeyedMachine & gaios.client.v1.KeyedMachine.$Shape} KeyedMachine
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): gaios.client.v1.KeyedMachine & gaios.client.v1.KeyedMachine.$Shape;
            }

            namespace KeyedMachine {

                /** Properties of a KeyedMachine. */
                interface $Properties {

                    /** KeyedMachine smId */
                    smId?: number;

                    /** KeyedMachine groups */
                    groups?: number;

                    /** KeyedMachine derivesKeys */
                    derivesKeys?: boolean;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a KeyedMachine. */
                type $Shape = gaios.client.v1.KeyedMachine.$Properties;
            }

            /**
             * Properties of a NodeUrl.
             * @deprecated Use gaios.client.v1.NodeUrl.$Properties instead.
             */
            interface INodeUrl extends gaios.client.v1.NodeUrl.$Properties {
            }

            /** Represents a NodeUrl. */
            class NodeUrl {

                /**
                 * Constructs a new NodeUrl.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: gaios.client.v1.NodeUrl.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** NodeUrl nodeId. */
                nodeId: number;

                /** NodeUrl url. */
                url: string;

                /** NodeUrl clusterId. */
                clusterId: number;

                /**
                 * Encodes the specified NodeUrl message. Does not implicitly {@link gaios.client.v1.NodeUrl.verify|verify} messages.
                 * @param message NodeUrl message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: gaios.client.v1.NodeUrl.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a NodeUrl message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {gaios.client.v1.NodeUrl & gaios.client.v1.NodeUrl.$Shape} NodeUrl
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): gaios.client.v1.NodeUrl & gaios.client.v1.NodeUrl.$Shape;
            }

            namespace NodeUrl {

                /** Properties of a NodeUrl. */
                interface $Properties {

                    /** NodeUrl nodeId */
                    nodeId?: number;

                    /** NodeUrl url */
                    url?: string;

                    /** NodeUrl clusterId */
                    clusterId?: number;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a NodeUrl. */
                type $Shape = gaios.client.v1.NodeUrl.$Properties;
            }

            /**
             * Properties of a Route.
             * @deprecated Use gaios.client.v1.Route.$Properties instead.
             */
            interface IRoute extends gaios.client.v1.Route.$Properties {
            }

            /** Represents a Route. */
            class Route {

                /**
                 * Constructs a new Route.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: gaios.client.v1.Route.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Route groupIdx. */
                groupIdx: number;

                /** Route leader. */
                leader: number;

                /** Route members. */
                members: number[];

                /** Route obstacle. */
                obstacle: string;

                /**
                 * Encodes the specified Route message. Does not implicitly {@link gaios.client.v1.Route.verify|verify} messages.
                 * @param message Route message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: gaios.client.v1.Route.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Route message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {gaios.client.v1.Route & gaios.client.v1.Route.$Shape} Route
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): gaios.client.v1.Route & gaios.client.v1.Route.$Shape;
            }

            namespace Route {

                /** Properties of a Route. */
                interface $Properties {

                    /** Route groupIdx */
                    groupIdx?: number;

                    /** Route leader */
                    leader?: number;

                    /** Route members */
                    members?: number[];

                    /** Route obstacle */
                    obstacle?: string;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a Route. */
                type $Shape = gaios.client.v1.Route.$Properties;
            }

            /**
             * Properties of a Request.
             * @deprecated Use gaios.client.v1.Request.$Properties instead.
             */
            interface IRequest extends gaios.client.v1.Request.$Properties {
            }

            /** Represents a Request. */
            class Request {

                /**
                 * Constructs a new Request.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: gaios.client.v1.Request.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Request id. */
                id: number;

                /** Request kind. */
                kind: gaios.client.v1.Request.Kind;

                /** Request groupIdx. */
                groupIdx: number;

                /** Request smId. */
                smId: number;

                /** Request timeoutMs. */
                timeoutMs: number;

                /** Request name. */
                name: string;

                /** Request argument. */
                argument: Uint8Array;

                /** Request session. */
                session: string;

                /** Request gid. */
                gid: number;

                /** Request number. */
                number: number;

                /** Request floor. */
                floor: number;

                /** Request after. */
                after: string;

                /** Request groups. */
                groups: number;

                /** Request idempotencyKey. */
                idempotencyKey: string;

                /** Request viewRound. */
                viewRound: number;

                /** Request key. */
                key: string;

                /** Request traceparent. */
                traceparent: string;

                /** Request routedKind. */
                routedKind: gaios.client.v1.Request.Kind;

                /** Request minVersion. */
                minVersion: number;

                /** Request isUrgent. */
                isUrgent: boolean;

                /** Request isNearby. */
                isNearby: boolean;

                /** Request instanceId. */
                instanceId: number;

                /** Request staleMs. */
                staleMs: number;

                /** Request mayCancel. */
                mayCancel: boolean;

                /** Request mayLeave. */
                mayLeave: boolean;

                /** Request hasPlace. */
                hasPlace: boolean;

                /** Request slot. */
                slot: number;

                /** Request epoch. */
                epoch: number;

                /** Request openSlots. */
                openSlots: Uint8Array;

                /** Request clientId. */
                clientId: string;

                /** Request ifMasterVersion. */
                ifMasterVersion: number;

                /** Request confirm. */
                confirm: boolean;

                /**
                 * Encodes the specified Request message. Does not implicitly {@link gaios.client.v1.Request.verify|verify} messages.
                 * @param message Request message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: gaios.client.v1.Request.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Request message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {gaios.client.v1.Request & gaios.client.v1.Request.$Shape} Request
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): gaios.client.v1.Request & gaios.client.v1.Request.$Shape;
            }

            namespace Request {

                /** Properties of a Request. */
                interface $Properties {

                    /** Request id */
                    id?: number;

                    /** Request kind */
                    kind?: gaios.client.v1.Request.Kind;

                    /** Request groupIdx */
                    groupIdx?: number;

                    /** Request smId */
                    smId?: number;

                    /** Request timeoutMs */
                    timeoutMs?: number;

                    /** Request name */
                    name?: string;

                    /** Request argument */
                    argument?: Uint8Array;

                    /** Request session */
                    session?: string;

                    /** Request gid */
                    gid?: number;

                    /** Request number */
                    number?: number;

                    /** Request floor */
                    floor?: number;

                    /** Request after */
                    after?: string;

                    /** Request groups */
                    groups?: number;

                    /** Request idempotencyKey */
                    idempotencyKey?: string;

                    /** Request viewRound */
                    viewRound?: number;

                    /** Request key */
                    key?: string;

                    /** Request traceparent */
                    traceparent?: string;

                    /** Request routedKind */
                    routedKind?: gaios.client.v1.Request.Kind;

                    /** Request minVersion */
                    minVersion?: number;

                    /** Request isUrgent */
                    isUrgent?: boolean;

                    /** Request isNearby */
                    isNearby?: boolean;

                    /** Request instanceId */
                    instanceId?: number;

                    /** Request staleMs */
                    staleMs?: number;

                    /** Request mayCancel */
                    mayCancel?: boolean;

                    /** Request mayLeave */
                    mayLeave?: boolean;

                    /** Request hasPlace */
                    hasPlace?: boolean;

                    /** Request slot */
                    slot?: number;

                    /** Request epoch */
                    epoch?: number;

                    /** Request openSlots */
                    openSlots?: Uint8Array;

                    /** Request clientId */
                    clientId?: string;

                    /** Request ifMasterVersion */
                    ifMasterVersion?: number;

                    /** Request confirm */
                    confirm?: boolean;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a Request. */
                type $Shape = gaios.client.v1.Request.$Properties;

                /** Kind enum. */
                enum Kind {

                    /** KIND_UNSPECIFIED value */
                    KIND_UNSPECIFIED = 0,

                    /** DESCRIBE value */
                    DESCRIBE = 1,

                    /** OPEN value */
                    OPEN = 2,

                    /** CLOSE value */
                    CLOSE = 3,

                    /** COMMAND value */
                    COMMAND = 4,

                    /** VIEW value */
                    VIEW = 5,

                    /** EVENTS value */
                    EVENTS = 6,

                    /** GROUPS value */
                    GROUPS = 7,

                    /** FEED value */
                    FEED = 8,

                    /** KEYED_COMMAND value */
                    KEYED_COMMAND = 9,

                    /** BOUNDED_VIEW value */
                    BOUNDED_VIEW = 10,

                    /** LIVE value */
                    LIVE = 11,

                    /** ROUTE value */
                    ROUTE = 12,

                    /** VERSIONED_COMMAND value */
                    VERSIONED_COMMAND = 13,

                    /** LOCATE value */
                    LOCATE = 14,

                    /** CONDITIONAL_COMMAND value */
                    CONDITIONAL_COMMAND = 15
                }
            }

            /**
             * Properties of an Answer.
             * @deprecated Use gaios.client.v1.Answer.$Properties instead.
             */
            interface IAnswer extends gaios.client.v1.Answer.$Properties {
            }

            /** Represents an Answer. */
            class Answer {

                /**
                 * Constructs a new Answer.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: gaios.client.v1.Answer.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Answer id. */
                id: number;

                /** Answer failure. */
                failure: gaios.client.v1.Failure;

                /** Answer status. */
                status: gaios.client.v1.Answer.Status;

                /** Answer value. */
                value: Uint8Array;

                /** Answer members. */
                members: gaios.client.v1.Member[];

                /** Answer session. */
                session: string;

                /** Answer gid. */
                gid: number;

                /** Answer events. */
                events: Uint8Array[];

                /** Answer cursor. */
                cursor: string;

                /** Answer groups. */
                groups: number;

                /** Answer numbers. */
                numbers: number[];

                /** Answer isWide. */
                isWide: boolean;

                /** Answer hasResult. */
                hasResult: boolean;

                /** Answer groupIdx. */
                groupIdx: number;

                /** Answer key. */
                key: string;

                /** Answer instanceId. */
                instanceId: number;

                /**
                 * Encodes the specified Answer message. Does not implicitly {@link gaios.client.v1.Answer.verify|verify} messages.
                 * @param message Answer message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: gaios.client.v1.Answer.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an Answer message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {gaios.client.v1.Answer & gaios.client.v1.Answer.$Shape} Answer
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): gaios.client.v1.Answer & gaios.client.v1.Answer.$Shape;
            }

            namespace Answer {

                /** Properties of an Answer. */
                interface $Properties {

                    /** Answer id */
                    id?: number;

                    /** Answer failure */
                    failure?: gaios.client.v1.Failure.$Properties;

                    /** Answer status */
                    status?: gaios.client.v1.Answer.Status;

                    /** Answer value */
                    value?: Uint8Array;

                    /** Answer members */
                    members?: gaios.client.v1.Member.$Properties[];

                    /** Answer session */
                    session?: string;

                    /** Answer gid */
                    gid?: number;

                    /** Answer events */
                    events?: Uint8Array[];

                    /** Answer cursor */
                    cursor?: string;

                    /** Answer groups */
                    groups?: number;

                    /** Answer numbers */
                    numbers?: number[];

                    /** Answer isWide */
                    isWide?: boolean;

                    /** Answer hasResult */
                    hasResult?: boolean;

                    /** Answer groupIdx */
                    groupIdx?: number;

                    /** Answer key */
                    key?: string;

                    /** Answer instanceId */
                    instanceId?: number;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of an Answer. */
                type $Shape = gaios.client.v1.Answer.$Properties;

                /** Status enum. */
                enum Status {

                    /** RESULT value */
                    RESULT = 0,

                    /** REJECTED value */
                    REJECTED = 1,

                    /** LOST value */
                    LOST = 2,

                    /** BACKLOG_FULL value */
                    BACKLOG_FULL = 3,

                    /** EARLY value */
                    EARLY = 4,

                    /** STALE value */
                    STALE = 5,

                    /** EXPIRED value */
                    EXPIRED = 6,

                    /** UNDECODABLE value */
                    UNDECODABLE = 7,

                    /** FAILED value */
                    FAILED = 8,

                    /** MOVED value */
                    MOVED = 9,

                    /** SCANNED value */
                    SCANNED = 10
                }
            }

            /**
             * Properties of a Member.
             * @deprecated Use gaios.client.v1.Member.$Properties instead.
             */
            interface IMember extends gaios.client.v1.Member.$Properties {
            }

            /** Represents a Member. */
            class Member {

                /**
                 * Constructs a new Member.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: gaios.client.v1.Member.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Member name. */
                name: string;

                /** Member isView. */
                isView: boolean;

                /** Member takesArgument. */
                takesArgument: boolean;

                /** Member isFeed. */
                isFeed: boolean;

                /**
                 * Encodes the specified Member message. Does not implicitly {@link gaios.client.v1.Member.verify|verify} messages.
                 * @param message Member message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: gaios.client.v1.Member.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Member message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {gaios.client.v1.Member & gaios.client.v1.Member.$Shape} Member
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): gaios.client.v1.Member & gaios.client.v1.Member.$Shape;
            }

            namespace Member {

                /** Properties of a Member. */
                interface $Properties {

                    /** Member name */
                    name?: string;

                    /** Member isView */
                    isView?: boolean;

                    /** Member takesArgument */
                    takesArgument?: boolean;

                    /** Member isFeed */
                    isFeed?: boolean;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a Member. */
                type $Shape = gaios.client.v1.Member.$Properties;
            }

            /**
             * Properties of a Failure.
             * @deprecated Use gaios.client.v1.Failure.$Properties instead.
             */
            interface IFailure extends gaios.client.v1.Failure.$Properties {
            }

            /** Represents a Failure. */
            class Failure {

                /**
                 * Constructs a new Failure.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: gaios.client.v1.Failure.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** Failure code. */
                code: string;

                /** Failure message. */
                message: string;

                /** Failure outcome. */
                outcome: string;

                /** Failure facts. */
                facts: string;

                /**
                 * Encodes the specified Failure message. Does not implicitly {@link gaios.client.v1.Failure.verify|verify} messages.
                 * @param message Failure message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: gaios.client.v1.Failure.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a Failure message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {gaios.client.v1.Failure & gaios.client.v1.Failure.$Shape} Failure
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): gaios.client.v1.Failure & gaios.client.v1.Failure.$Shape;
            }

            namespace Failure {

                /** Properties of a Failure. */
                interface $Properties {

                    /** Failure code */
                    code?: string;

                    /** Failure message */
                    message?: string;

                    /** Failure outcome */
                    outcome?: string;

                    /** Failure facts */
                    facts?: string;

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a Failure. */
                type $Shape = gaios.client.v1.Failure.$Properties;
            }
        }
    }
}
