/*eslint-disable block-scoped-var, id-length, no-control-regex, no-magic-numbers, no-mixed-operators, no-prototype-builtins, no-redeclare, no-shadow, no-var, sort-vars, default-case, jsdoc/require-param*/
import $protobuf from "protobufjs/minimal.js";

// Common aliases
const $Reader = $protobuf.Reader, $Writer = $protobuf.Writer, $util = $protobuf.util;
const $Object = $util.global.Object, $undefined = $util.global.undefined, $Error = $util.global.Error, $RangeError = $util.global.RangeError;

// Exported root namespace
const $root = $protobuf.roots["gaios_client"] || ($protobuf.roots["gaios_client"] = {});

export const gaios = $root.gaios = (() => {

    /**
     * Namespace gaios.
     * @exports gaios
     * @namespace
     */
    const gaios = {};

    gaios.client = (function() {

        /**
         * Namespace client.
         * @memberof gaios
         * @namespace
         */
        const client = {};

        client.v1 = (function() {

            /**
             * Namespace v1.
             * @memberof gaios.client
             * @namespace
             */
            const v1 = {};

            v1.ClientFrame = (function() {

                /**
                 * Properties of a ClientFrame.
                 * @typedef {Object} gaios.client.v1.ClientFrame.$Properties
                 * @property {gaios.client.v1.Hello.$Properties} [hello] ClientFrame hello
                 * @property {Array.<gaios.client.v1.Request.$Properties>} [requests] ClientFrame requests
                 * @property {boolean} [ping] ClientFrame ping
                 * @property {number} [refusedCalls] ClientFrame refusedCalls
                 * @property {Array.<number>} [cancelled] ClientFrame cancelled
                 * @property {number} [seenMs] ClientFrame seenMs
                 * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
                 */

                /**
                 * Properties of a ClientFrame.
                 * @memberof gaios.client.v1
                 * @interface IClientFrame
                 * @augments gaios.client.v1.ClientFrame.$Properties
                 * @deprecated Use gaios.client.v1.ClientFrame.$Properties instead.
                 */

                /**
                 * Shape of a ClientFrame.
                 * @typedef {gaios.client.v1.ClientFrame.$Properties} gaios.client.v1.ClientFrame.$Shape
                 */

                /**
                 * Constructs a new ClientFrame.
                 * @memberof gaios.client.v1
                 * @classdesc Represents a ClientFrame.
                 * @constructor
                 * @param {gaios.client.v1.ClientFrame.$Properties=} [properties] Properties to set
                 * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
                 */
                const ClientFrame = function (properties) {
                    this.requests = [];
                    this.cancelled = [];
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                /**
                 * ClientFrame hello.
                 * @member {gaios.client.v1.Hello} hello
                 * @memberof gaios.client.v1.ClientFrame
                 * @instance
                 */
                ClientFrame.prototype.hello = null;

                /**
                 * ClientFrame requests.
                 * @member {Array.<gaios.client.v1.Request>} requests
                 * @memberof gaios.client.v1.ClientFrame
                 * @instance
                 */
                ClientFrame.prototype.requests = $util.emptyArray;

                /**
                 * ClientFrame ping.
                 * @member {boolean} ping
                 * @memberof gaios.client.v1.ClientFrame
                 * @instance
                 */
                ClientFrame.prototype.ping = false;

                /**
                 * ClientFrame refusedCalls.
                 * @member {number} refusedCalls
                 * @memberof gaios.client.v1.ClientFrame
                 * @instance
                 */
                ClientFrame.prototype.refusedCalls = 0;

                /**
                 * ClientFrame cancelled.
                 * @member {Array.<number>} cancelled
                 * @memberof gaios.client.v1.ClientFrame
                 * @instance
                 */
                ClientFrame.prototype.cancelled = $util.emptyArray;

                /**
                 * ClientFrame seenMs.
                 * @member {number} seenMs
                 * @memberof gaios.client.v1.ClientFrame
                 * @instance
                 */
                ClientFrame.prototype.seenMs = 0;

                /**
                 * Encodes the specified ClientFrame message. Does not implicitly {@link gaios.client.v1.ClientFrame.verify|verify} messages.
                 * @function encode
                 * @memberof gaios.client.v1.ClientFrame
                 * @static
                 * @param {gaios.client.v1.ClientFrame.$Properties} message ClientFrame message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                ClientFrame.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.hello != null && $Object.hasOwnProperty.call(message, "hello"))
                        $root.gaios.client.v1.Hello.encode(message.hello, writer.uint32(/* id 1, wireType 2 =*/10).fork(), _depth + 1).ldelim();
                    if (message.requests != null && message.requests.length)
                        for (let i = 0; i < message.requests.length; ++i)
                            $root.gaios.client.v1.Request.encode(message.requests[i], writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                    if (message.ping != null && $Object.hasOwnProperty.call(message, "ping") && message.ping !== false)
                        writer.uint32(/* id 3, wireType 0 =*/24).bool(message.ping);
                    if (message.refusedCalls != null && $Object.hasOwnProperty.call(message, "refusedCalls") && message.refusedCalls !== 0)
                        writer.uint32(/* id 4, wireType 0 =*/32).uint32(message.refusedCalls);
                    if (message.cancelled != null && message.cancelled.length)
                        writer.uint32(/* id 5, wireType 2 =*/42).uint32s(message.cancelled);
                    if (message.seenMs != null && $Object.hasOwnProperty.call(message, "seenMs") && !$Object.is(message.seenMs, 0))
                        writer.uint32(/* id 6, wireType 1 =*/49).double(message.seenMs);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                /**
                 * Decodes a ClientFrame message from the specified reader or buffer.
                 * @function decode
                 * @memberof gaios.client.v1.ClientFrame
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {gaios.client.v1.ClientFrame & gaios.client.v1.ClientFrame.$Shape} ClientFrame
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                ClientFrame.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message, value;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.gaios.client.v1.ClientFrame();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 2)
                                    break;
                                message.hello = $root.gaios.client.v1.Hello.decode(reader, reader.size(), $undefined, _depth + 1, message.hello);
                                continue;
                            }
                        case 2: {
                                if (wireType !== 2)
                                    break;
                                if (!(message.requests && message.requests.length))
                                    message.requests = [];
                                message.requests.push($root.gaios.client.v1.Request.decode(reader, reader.size(), $undefined, _depth + 1));
                                continue;
                            }
                        case 3: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.bool())
                                    message.ping = value;
                                else
                                    delete message.ping;
                                continue;
                            }
                        case 4: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.uint32())
                                    message.refusedCalls = value;
                                else
                                    delete message.refusedCalls;
                                continue;
                            }
                        case 5: {
                                if (wireType === 2) {
                                    if (!(message.cancelled && message.cancelled.length))
                                        message.cancelled = [];
                                    reader.uint32s(message.cancelled);
                                    continue;
                                }
                                if (wireType !== 0)
                                    break;
                                if (!(message.cancelled && message.cancelled.length))
                                    message.cancelled = [];
                                message.cancelled.push(reader.uint32());
                                continue;
                            }
                        case 6: {
                                if (wireType !== 1)
                                    break;
                                if (!$Object.is(value = reader.double(), 0))
                                    message.seenMs = value;
                                else
                                    delete message.seenMs;
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return ClientFrame;
            })();

            v1.NodeFrame = (function() {

                /**
                 * Properties of a NodeFrame.
                 * @typedef {Object} gaios.client.v1.NodeFrame.$Properties
                 * @property {gaios.client.v1.Welcome.$Properties} [welcome] NodeFrame welcome
                 * @property {gaios.client.v1.Failure.$Properties} [refusal] NodeFrame refusal
                 * @property {Array.<gaios.client.v1.Answer.$Properties>} [answers] NodeFrame answers
                 * @property {Array.<gaios.client.v1.Route.$Properties>} [routes] NodeFrame routes
                 * @property {Array.<gaios.client.v1.NodeUrl.$Properties>} [nodes] NodeFrame nodes
                 * @property {Uint8Array} [fragment] NodeFrame fragment
                 * @property {boolean} [isLastFragment] NodeFrame isLastFragment
                 * @property {Array.<number>} [downNodeIds] NodeFrame downNodeIds
                 * @property {number} [seenMs] NodeFrame seenMs
                 * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
                 */

                /**
                 * Properties of a NodeFrame.
                 * @memberof gaios.client.v1
                 * @interface INodeFrame
                 * @augments gaios.client.v1.NodeFrame.$Properties
                 * @deprecated Use gaios.client.v1.NodeFrame.$Properties instead.
                 */

                /**
                 * Shape of a NodeFrame.
                 * @typedef {gaios.client.v1.NodeFrame.$Properties} gaios.client.v1.NodeFrame.$Shape
                 */

                /**
                 * Constructs a new NodeFrame.
                 * @memberof gaios.client.v1
                 * @classdesc Represents a NodeFrame.
                 * @constructor
                 * @param {gaios.client.v1.NodeFrame.$Properties=} [properties] Properties to set
                 * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
                 */
                const NodeFrame = function (properties) {
                    this.answers = [];
                    this.routes = [];
                    this.nodes = [];
                    this.downNodeIds = [];
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                /**
                 * NodeFrame welcome.
                 * @member {gaios.client.v1.Welcome} welcome
                 * @memberof gaios.client.v1.NodeFrame
                 * @instance
                 */
                NodeFrame.prototype.welcome = null;

                /**
                 * NodeFrame refusal.
                 * @member {gaios.client.v1.Failure} refusal
                 * @memberof gaios.client.v1.NodeFrame
                 * @instance
                 */
                NodeFrame.prototype.refusal = null;

                /**
                 * NodeFrame answers.
                 * @member {Array.<gaios.client.v1.Answer>} answers
                 * @memberof gaios.client.v1.NodeFrame
                 * @instance
                 */
                NodeFrame.prototype.answers = $util.emptyArray;

                /**
                 * NodeFrame routes.
                 * @member {Array.<gaios.client.v1.Route>} routes
                 * @memberof gaios.client.v1.NodeFrame
                 * @instance
                 */
                NodeFrame.prototype.routes = $util.emptyArray;

                /**
                 * NodeFrame nodes.
                 * @member {Array.<gaios.client.v1.NodeUrl>} nodes
                 * @memberof gaios.client.v1.NodeFrame
                 * @instance
                 */
                NodeFrame.prototype.nodes = $util.emptyArray;

                /**
                 * NodeFrame fragment.
                 * @member {Uint8Array} fragment
                 * @memberof gaios.client.v1.NodeFrame
                 * @instance
                 */
                NodeFrame.prototype.fragment = $util.newBuffer([]);

                /**
                 * NodeFrame isLastFragment.
                 * @member {boolean} isLastFragment
                 * @memberof gaios.client.v1.NodeFrame
                 * @instance
                 */
                NodeFrame.prototype.isLastFragment = false;

                /**
                 * NodeFrame downNodeIds.
                 * @member {Array.<number>} downNodeIds
                 * @memberof gaios.client.v1.NodeFrame
                 * @instance
                 */
                NodeFrame.prototype.downNodeIds = $util.emptyArray;

                /**
                 * NodeFrame seenMs.
                 * @member {number} seenMs
                 * @memberof gaios.client.v1.NodeFrame
                 * @instance
                 */
                NodeFrame.prototype.seenMs = 0;

                /**
                 * Encodes the specified NodeFrame message. Does not implicitly {@link gaios.client.v1.NodeFrame.verify|verify} messages.
                 * @function encode
                 * @memberof gaios.client.v1.NodeFrame
                 * @static
                 * @param {gaios.client.v1.NodeFrame.$Properties} message NodeFrame message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                NodeFrame.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.welcome != null && $Object.hasOwnProperty.call(message, "welcome"))
                        $root.gaios.client.v1.Welcome.encode(message.welcome, writer.uint32(/* id 1, wireType 2 =*/10).fork(), _depth + 1).ldelim();
                    if (message.refusal != null && $Object.hasOwnProperty.call(message, "refusal"))
                        $root.gaios.client.v1.Failure.encode(message.refusal, writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                    if (message.answers != null && message.answers.length)
                        for (let i = 0; i < message.answers.length; ++i)
                            $root.gaios.client.v1.Answer.encode(message.answers[i], writer.uint32(/* id 3, wireType 2 =*/26).fork(), _depth + 1).ldelim();
                    if (message.routes != null && message.routes.length)
                        for (let i = 0; i < message.routes.length; ++i)
                            $root.gaios.client.v1.Route.encode(message.routes[i], writer.uint32(/* id 4, wireType 2 =*/34).fork(), _depth + 1).ldelim();
                    if (message.nodes != null && message.nodes.length)
                        for (let i = 0; i < message.nodes.length; ++i)
                            $root.gaios.client.v1.NodeUrl.encode(message.nodes[i], writer.uint32(/* id 5, wireType 2 =*/42).fork(), _depth + 1).ldelim();
                    if (message.fragment != null && $Object.hasOwnProperty.call(message, "fragment") && message.fragment.length)
                        writer.uint32(/* id 6, wireType 2 =*/50).bytes(message.fragment);
                    if (message.isLastFragment != null && $Object.hasOwnProperty.call(message, "isLastFragment") && message.isLastFragment !== false)
                        writer.uint32(/* id 7, wireType 0 =*/56).bool(message.isLastFragment);
                    if (message.downNodeIds != null && message.downNodeIds.length)
                        writer.uint32(/* id 8, wireType 2 =*/66).uint32s(message.downNodeIds);
                    if (message.seenMs != null && $Object.hasOwnProperty.call(message, "seenMs") && !$Object.is(message.seenMs, 0))
                        writer.uint32(/* id 9, wireType 1 =*/73).double(message.seenMs);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                /**
                 * Decodes a NodeFrame message from the specified reader or buffer.
                 * @function decode
                 * @memberof gaios.client.v1.NodeFrame
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {gaios.client.v1.NodeFrame & gaios.client.v1.NodeFrame.$Shape} NodeFrame
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                NodeFrame.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message, value;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.gaios.client.v1.NodeFrame();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 2)
                                    break;
                                message.welcome = $root.gaios.client.v1.Welcome.decode(reader, reader.size(), $undefined, _depth + 1, message.welcome);
                                continue;
                            }
                        case 2: {
                                if (wireType !== 2)
                                    break;
                                message.refusal = $root.gaios.client.v1.Failure.decode(reader, reader.size(), $undefined, _depth + 1, message.refusal);
                                continue;
                            }
                        case 3: {
                                if (wireType !== 2)
                                    break;
                                if (!(message.answers && message.answers.length))
                                    message.answers = [];
                                message.answers.push($root.gaios.client.v1.Answer.decode(reader, reader.size(), $undefined, _depth + 1));
                                continue;
                            }
                        case 4: {
                                if (wireType !== 2)
                                    break;
                                if (!(message.routes && message.routes.length))
                                    message.routes = [];
                                message.routes.push($root.gaios.client.v1.Route.decode(reader, reader.size(), $undefined, _depth + 1));
                                continue;
                            }
                        case 5: {
                                if (wireType !== 2)
                                    break;
                                if (!(message.nodes && message.nodes.length))
                                    message.nodes = [];
                                message.nodes.push($root.gaios.client.v1.NodeUrl.decode(reader, reader.size(), $undefined, _depth + 1));
                                continue;
                            }
                        case 6: {
                                if (wireType !== 2)
                                    break;
                                if ((value = reader.bytes()).length)
                                    message.fragment = value;
                                else
                                    delete message.fragment;
                                continue;
                            }
                        case 7: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.bool())
                                    message.isLastFragment = value;
                                else
                                    delete message.isLastFragment;
                                continue;
                            }
                        case 8: {
                                if (wireType === 2) {
                                    if (!(message.downNodeIds && message.downNodeIds.length))
                                        message.downNodeIds = [];
                                    reader.uint32s(message.downNodeIds);
                                    continue;
                                }
                                if (wireType !== 0)
                                    break;
                                if (!(message.downNodeIds && message.downNodeIds.length))
                                    message.downNodeIds = [];
                                message.downNodeIds.push(reader.uint32());
                                continue;
                            }
                        case 9: {
                                if (wireType !== 1)
                                    break;
                                if (!$Object.is(value = reader.double(), 0))
                                    message.seenMs = value;
                                else
                                    delete message.seenMs;
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return NodeFrame;
            })();

            v1.Hello = (function() {

                /**
                 * Properties of a Hello.
                 * @typedef {Object} gaios.client.v1.Hello.$Properties
                 * @property {number} [versionMin] Hello versionMin
                 * @property {number} [versionMax] Hello versionMax
                 * @property {string} [token] Hello token
                 * @property {boolean} [takesFragments] Hello takesFragments
                 * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
                 */

                /**
                 * Properties of a Hello.
                 * @memberof gaios.client.v1
                 * @interface IHello
                 * @augments gaios.client.v1.Hello.$Properties
                 * @deprecated Use gaios.client.v1.Hello.$Properties instead.
                 */

                /**
                 * Shape of a Hello.
                 * @typedef {gaios.client.v1.Hello.$Properties} gaios.client.v1.Hello.$Shape
                 */

                /**
                 * Constructs a new Hello.
                 * @memberof gaios.client.v1
                 * @classdesc Represents a Hello.
                 * @constructor
                 * @param {gaios.client.v1.Hello.$Properties=} [properties] Properties to set
                 * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
                 */
                const Hello = function (properties) {
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                /**
                 * Hello versionMin.
                 * @member {number} versionMin
                 * @memberof gaios.client.v1.Hello
                 * @instance
                 */
                Hello.prototype.versionMin = 0;

                /**
                 * Hello versionMax.
                 * @member {number} versionMax
                 * @memberof gaios.client.v1.Hello
                 * @instance
                 */
                Hello.prototype.versionMax = 0;

                /**
                 * Hello token.
                 * @member {string} token
                 * @memberof gaios.client.v1.Hello
                 * @instance
                 */
                Hello.prototype.token = "";

                /**
                 * Hello takesFragments.
                 * @member {boolean} takesFragments
                 * @memberof gaios.client.v1.Hello
                 * @instance
                 */
                Hello.prototype.takesFragments = false;

                /**
                 * Encodes the specified Hello message. Does not implicitly {@link gaios.client.v1.Hello.verify|verify} messages.
                 * @function encode
                 * @memberof gaios.client.v1.Hello
                 * @static
                 * @param {gaios.client.v1.Hello.$Properties} message Hello message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Hello.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.versionMin != null && $Object.hasOwnProperty.call(message, "versionMin") && message.versionMin !== 0)
                        writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.versionMin);
                    if (message.versionMax != null && $Object.hasOwnProperty.call(message, "versionMax") && message.versionMax !== 0)
                        writer.uint32(/* id 2, wireType 0 =*/16).uint32(message.versionMax);
                    if (message.token != null && $Object.hasOwnProperty.call(message, "token") && message.token !== "")
                        writer.uint32(/* id 3, wireType 2 =*/26).string(message.token);
                    if (message.takesFragments != null && $Object.hasOwnProperty.call(message, "takesFragments") && message.takesFragments !== false)
                        writer.uint32(/* id 4, wireType 0 =*/32).bool(message.takesFragments);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                /**
                 * Decodes a Hello message from the specified reader or buffer.
                 * @function decode
                 * @memberof gaios.client.v1.Hello
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {gaios.client.v1.Hello & gaios.client.v1.Hello.$Shape} Hello
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Hello.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message, value;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.gaios.client.v1.Hello();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.uint32())
                                    message.versionMin = value;
                                else
                                    delete message.versionMin;
                                continue;
                            }
                        case 2: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.uint32())
                                    message.versionMax = value;
                                else
                                    delete message.versionMax;
                                continue;
                            }
                        case 3: {
                                if (wireType !== 2)
                                    break;
                                if ((value = reader.stringVerify()).length)
                                    message.token = value;
                                else
                                    delete message.token;
                                continue;
                            }
                        case 4: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.bool())
                                    message.takesFragments = value;
                                else
                                    delete message.takesFragments;
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return Hello;
            })();

            v1.Welcome = (function() {

                /**
                 * Properties of a Welcome.
                 * @typedef {Object} gaios.client.v1.Welcome.$Properties
                 * @property {number} [version] Welcome version
                 * @property {number} [nodeId] Welcome nodeId
                 * @property {string} [clusterName] Welcome clusterName
                 * @property {number} [maxClockSkewMs] Welcome maxClockSkewMs
                 * @property {number} [maxClockDriftPpm] Welcome maxClockDriftPpm
                 * @property {string} [subject] Welcome subject
                 * @property {Array.<gaios.client.v1.KeyedMachine.$Properties>} [machines] Welcome machines
                 * @property {number} [expiresMs] Welcome expiresMs
                 * @property {number} [electionTimeoutMs] Welcome electionTimeoutMs
                 * @property {boolean} [isDebugged] Welcome isDebugged
                 * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
                 */

                /**
                 * Properties of a Welcome.
                 * @memberof gaios.client.v1
                 * @interface IWelcome
                 * @augments gaios.client.v1.Welcome.$Properties
                 * @deprecated Use gaios.client.v1.Welcome.$Properties instead.
                 */

                /**
                 * Shape of a Welcome.
                 * @typedef {gaios.client.v1.Welcome.$Properties} gaios.client.v1.Welcome.$Shape
                 */

                /**
                 * Constructs a new Welcome.
                 * @memberof gaios.client.v1
                 * @classdesc Represents a Welcome.
                 * @constructor
                 * @param {gaios.client.v1.Welcome.$Properties=} [properties] Properties to set
                 * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
                 */
                const Welcome = function (properties) {
                    this.machines = [];
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                /**
                 * Welcome version.
                 * @member {number} version
                 * @memberof gaios.client.v1.Welcome
                 * @instance
                 */
                Welcome.prototype.version = 0;

                /**
                 * Welcome nodeId.
                 * @member {number} nodeId
                 * @memberof gaios.client.v1.Welcome
                 * @instance
                 */
                Welcome.prototype.nodeId = 0;

                /**
                 * Welcome clusterName.
                 * @member {string} clusterName
                 * @memberof gaios.client.v1.Welcome
                 * @instance
                 */
                Welcome.prototype.clusterName = "";

                /**
                 * Welcome maxClockSkewMs.
                 * @member {number} maxClockSkewMs
                 * @memberof gaios.client.v1.Welcome
                 * @instance
                 */
                Welcome.prototype.maxClockSkewMs = 0;

                /**
                 * Welcome maxClockDriftPpm.
                 * @member {number} maxClockDriftPpm
                 * @memberof gaios.client.v1.Welcome
                 * @instance
                 */
                Welcome.prototype.maxClockDriftPpm = 0;

                /**
                 * Welcome subject.
                 * @member {string} subject
                 * @memberof gaios.client.v1.Welcome
                 * @instance
                 */
                Welcome.prototype.subject = "";

                /**
                 * Welcome machines.
                 * @member {Array.<gaios.client.v1.KeyedMachine>} machines
                 * @memberof gaios.client.v1.Welcome
                 * @instance
                 */
                Welcome.prototype.machines = $util.emptyArray;

                /**
                 * Welcome expiresMs.
                 * @member {number} expiresMs
                 * @memberof gaios.client.v1.Welcome
                 * @instance
                 */
                Welcome.prototype.expiresMs = 0;

                /**
                 * Welcome electionTimeoutMs.
                 * @member {number} electionTimeoutMs
                 * @memberof gaios.client.v1.Welcome
                 * @instance
                 */
                Welcome.prototype.electionTimeoutMs = 0;

                /**
                 * Welcome isDebugged.
                 * @member {boolean} isDebugged
                 * @memberof gaios.client.v1.Welcome
                 * @instance
                 */
                Welcome.prototype.isDebugged = false;

                /**
                 * Encodes the specified Welcome message. Does not implicitly {@link gaios.client.v1.Welcome.verify|verify} messages.
                 * @function encode
                 * @memberof gaios.client.v1.Welcome
                 * @static
                 * @param {gaios.client.v1.Welcome.$Properties} message Welcome message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Welcome.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.version != null && $Object.hasOwnProperty.call(message, "version") && message.version !== 0)
                        writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.version);
                    if (message.nodeId != null && $Object.hasOwnProperty.call(message, "nodeId") && message.nodeId !== 0)
                        writer.uint32(/* id 2, wireType 0 =*/16).uint32(message.nodeId);
                    if (message.clusterName != null && $Object.hasOwnProperty.call(message, "clusterName") && message.clusterName !== "")
                        writer.uint32(/* id 3, wireType 2 =*/26).string(message.clusterName);
                    if (message.maxClockSkewMs != null && $Object.hasOwnProperty.call(message, "maxClockSkewMs") && !$Object.is(message.maxClockSkewMs, 0))
                        writer.uint32(/* id 4, wireType 1 =*/33).double(message.maxClockSkewMs);
                    if (message.maxClockDriftPpm != null && $Object.hasOwnProperty.call(message, "maxClockDriftPpm") && !$Object.is(message.maxClockDriftPpm, 0))
                        writer.uint32(/* id 5, wireType 1 =*/41).double(message.maxClockDriftPpm);
                    if (message.subject != null && $Object.hasOwnProperty.call(message, "subject") && message.subject !== "")
                        writer.uint32(/* id 6, wireType 2 =*/50).string(message.subject);
                    if (message.machines != null && message.machines.length)
                        for (let i = 0; i < message.machines.length; ++i)
                            $root.gaios.client.v1.KeyedMachine.encode(message.machines[i], writer.uint32(/* id 7, wireType 2 =*/58).fork(), _depth + 1).ldelim();
                    if (message.expiresMs != null && $Object.hasOwnProperty.call(message, "expiresMs") && !$Object.is(message.expiresMs, 0))
                        writer.uint32(/* id 8, wireType 1 =*/65).double(message.expiresMs);
                    if (message.electionTimeoutMs != null && $Object.hasOwnProperty.call(message, "electionTimeoutMs") && !$Object.is(message.electionTimeoutMs, 0))
                        writer.uint32(/* id 9, wireType 1 =*/73).double(message.electionTimeoutMs);
                    if (message.isDebugged != null && $Object.hasOwnProperty.call(message, "isDebugged") && message.isDebugged !== false)
                        writer.uint32(/* id 10, wireType 0 =*/80).bool(message.isDebugged);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                /**
                 * Decodes a Welcome message from the specified reader or buffer.
                 * @function decode
                 * @memberof gaios.client.v1.Welcome
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {gaios.client.v1.Welcome & gaios.client.v1.Welcome.$Shape} Welcome
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Welcome.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message, value;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.gaios.client.v1.Welcome();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.uint32())
                                    message.version = value;
                                else
                                    delete message.version;
                                continue;
                            }
                        case 2: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.uint32())
                                    message.nodeId = value;
                                else
                                    delete message.nodeId;
                                continue;
                            }
                        case 3: {
                                if (wireType !== 2)
                                    break;
                                if ((value = reader.stringVerify()).length)
                                    message.clusterName = value;
                                else
                                    delete message.clusterName;
                                continue;
                            }
                        case 4: {
                                if (wireType !== 1)
                                    break;
                                if (!$Object.is(value = reader.double(), 0))
                                    message.maxClockSkewMs = value;
                                else
                                    delete message.maxClockSkewMs;
                                continue;
                            }
                        case 5: {
                                if (wireType !== 1)
                                    break;
                                if (!$Object.is(value = reader.double(), 0))
                                    message.maxClockDriftPpm = value;
                                else
                                    delete message.maxClockDriftPpm;
                                continue;
                            }
                        case 6: {
                                if (wireType !== 2)
                                    break;
                                if ((value = reader.stringVerify()).length)
                                    message.subject = value;
                                else
                                    delete message.subject;
                                continue;
                            }
                        case 7: {
                                if (wireType !== 2)
                                    break;
                                if (!(message.machines && message.machines.length))
                                    message.machines = [];
                                message.machines.push($root.gaios.client.v1.KeyedMachine.decode(reader, reader.size(), $undefined, _depth + 1));
                                continue;
                            }
                        case 8: {
                                if (wireType !== 1)
                                    break;
                                if (!$Object.is(value = reader.double(), 0))
                                    message.expiresMs = value;
                                else
                                    delete message.expiresMs;
                                continue;
                            }
                        case 9: {
                                if (wireType !== 1)
                                    break;
                                if (!$Object.is(value = reader.double(), 0))
                                    message.electionTimeoutMs = value;
                                else
                                    delete message.electionTimeoutMs;
                                continue;
                            }
                        case 10: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.bool())
                                    message.isDebugged = value;
                                else
                                    delete message.isDebugged;
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return Welcome;
            })();

            v1.KeyedMachine = (function() {

                /**
                 * Properties of a KeyedMachine.
                 * @typedef {Object} gaios.client.v1.KeyedMachine.$Properties
                 * @property {number} [smId] KeyedMachine smId
                 * @property {number} [groups] KeyedMachine groups
                 * @property {boolean} [derivesKeys] KeyedMachine derivesKeys
                 * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
                 */

                /**
                 * Properties of a KeyedMachine.
                 * @memberof gaios.client.v1
                 * @interface IKeyedMachine
                 * @augments gaios.client.v1.KeyedMachine.$Properties
                 * @deprecated Use gaios.client.v1.KeyedMachine.$Properties instead.
                 */

                /**
                 * Shape of a KeyedMachine.
                 * @typedef {gaios.client.v1.KeyedMachine.$Properties} gaios.client.v1.KeyedMachine.$Shape
                 */

                /**
                 * Constructs a new KeyedMachine.
                 * @memberof gaios.client.v1
                 * @classdesc Represents a KeyedMachine.
                 * @constructor
                 * @param {gaios.client.v1.KeyedMachine.$Properties=} [properties] Properties to set
                 * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
                 */
                const KeyedMachine = function (properties) {
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                /**
                 * KeyedMachine smId.
                 * @member {number} smId
                 * @memberof gaios.client.v1.KeyedMachine
                 * @instance
                 */
                KeyedMachine.prototype.smId = 0;

                /**
                 * KeyedMachine groups.
                 * @member {number} groups
                 * @memberof gaios.client.v1.KeyedMachine
                 * @instance
                 */
                KeyedMachine.prototype.groups = 0;

                /**
                 * KeyedMachine derivesKeys.
                 * @member {boolean} derivesKeys
                 * @memberof gaios.client.v1.KeyedMachine
                 * @instance
                 */
                KeyedMachine.prototype.derivesKeys = false;

                /**
                 * Encodes the specified KeyedMachine message. Does not implicitly {@link gaios.client.v1.KeyedMachine.verify|verify} messages.
                 * @function encode
                 * @memberof gaios.client.v1.KeyedMachine
                 * @static
                 * @param {gaios.client.v1.KeyedMachine.$Properties} message KeyedMachine message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                KeyedMachine.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.smId != null && $Object.hasOwnProperty.call(message, "smId") && message.smId !== 0)
                        writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.smId);
                    if (message.groups != null && $Object.hasOwnProperty.call(message, "groups") && message.groups !== 0)
                        writer.uint32(/* id 2, wireType 0 =*/16).uint32(message.groups);
                    if (message.derivesKeys != null && $Object.hasOwnProperty.call(message, "derivesKeys") && message.derivesKeys !== false)
                        writer.uint32(/* id 3, wireType 0 =*/24).bool(message.derivesKeys);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                /**
                 * Decodes a KeyedMachine message from the specified reader or buffer.
                 * @function decode
                 * @memberof gaios.client.v1.KeyedMachine
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {gaios.client.v1.KeyedMachine & gaios.client.v1.KeyedMachine.$Shape} KeyedMachine
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                KeyedMachine.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message, value;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.gaios.client.v1.KeyedMachine();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.uint32())
                                    message.smId = value;
                                else
                                    delete message.smId;
                                continue;
                            }
                        case 2: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.uint32())
                                    message.groups = value;
                                else
                                    delete message.groups;
                                continue;
                            }
                        case 3: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.bool())
                                    message.derivesKeys = value;
                                else
                                    delete message.derivesKeys;
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return KeyedMachine;
            })();

            v1.NodeUrl = (function() {

                /**
                 * Properties of a NodeUrl.
                 * @typedef {Object} gaios.client.v1.NodeUrl.$Properties
                 * @property {number} [nodeId] NodeUrl nodeId
                 * @property {string} [url] NodeUrl url
                 * @property {number} [clusterId] NodeUrl clusterId
                 * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
                 */

                /**
                 * Properties of a NodeUrl.
                 * @memberof gaios.client.v1
                 * @interface INodeUrl
                 * @augments gaios.client.v1.NodeUrl.$Properties
                 * @deprecated Use gaios.client.v1.NodeUrl.$Properties instead.
                 */

                /**
                 * Shape of a NodeUrl.
                 * @typedef {gaios.client.v1.NodeUrl.$Properties} gaios.client.v1.NodeUrl.$Shape
                 */

                /**
                 * Constructs a new NodeUrl.
                 * @memberof gaios.client.v1
                 * @classdesc Represents a NodeUrl.
                 * @constructor
                 * @param {gaios.client.v1.NodeUrl.$Properties=} [properties] Properties to set
                 * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
                 */
                const NodeUrl = function (properties) {
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                /**
                 * NodeUrl nodeId.
                 * @member {number} nodeId
                 * @memberof gaios.client.v1.NodeUrl
                 * @instance
                 */
                NodeUrl.prototype.nodeId = 0;

                /**
                 * NodeUrl url.
                 * @member {string} url
                 * @memberof gaios.client.v1.NodeUrl
                 * @instance
                 */
                NodeUrl.prototype.url = "";

                /**
                 * NodeUrl clusterId.
                 * @member {number} clusterId
                 * @memberof gaios.client.v1.NodeUrl
                 * @instance
                 */
                NodeUrl.prototype.clusterId = 0;

                /**
                 * Encodes the specified NodeUrl message. Does not implicitly {@link gaios.client.v1.NodeUrl.verify|verify} messages.
                 * @function encode
                 * @memberof gaios.client.v1.NodeUrl
                 * @static
                 * @param {gaios.client.v1.NodeUrl.$Properties} message NodeUrl message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                NodeUrl.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.nodeId != null && $Object.hasOwnProperty.call(message, "nodeId") && message.nodeId !== 0)
                        writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.nodeId);
                    if (message.url != null && $Object.hasOwnProperty.call(message, "url") && message.url !== "")
                        writer.uint32(/* id 2, wireType 2 =*/18).string(message.url);
                    if (message.clusterId != null && $Object.hasOwnProperty.call(message, "clusterId") && !$Object.is(message.clusterId, 0))
                        writer.uint32(/* id 3, wireType 1 =*/25).double(message.clusterId);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                /**
                 * Decodes a NodeUrl message from the specified reader or buffer.
                 * @function decode
                 * @memberof gaios.client.v1.NodeUrl
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {gaios.client.v1.NodeUrl & gaios.client.v1.NodeUrl.$Shape} NodeUrl
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                NodeUrl.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message, value;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.gaios.client.v1.NodeUrl();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.uint32())
                                    message.nodeId = value;
                                else
                                    delete message.nodeId;
                                continue;
                            }
                        case 2: {
                                if (wireType !== 2)
                                    break;
                                if ((value = reader.stringVerify()).length)
                                    message.url = value;
                                else
                                    delete message.url;
                                continue;
                            }
                        case 3: {
                                if (wireType !== 1)
                                    break;
                                if (!$Object.is(value = reader.double(), 0))
                                    message.clusterId = value;
                                else
                                    delete message.clusterId;
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return NodeUrl;
            })();

            v1.Route = (function() {

                /**
                 * Properties of a Route.
                 * @typedef {Object} gaios.client.v1.Route.$Properties
                 * @property {number} [groupIdx] Route groupIdx
                 * @property {number} [leader] Route leader
                 * @property {Array.<number>} [members] Route members
                 * @property {string} [obstacle] Route obstacle
                 * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
                 */

                /**
                 * Properties of a Route.
                 * @memberof gaios.client.v1
                 * @interface IRoute
                 * @augments gaios.client.v1.Route.$Properties
                 * @deprecated Use gaios.client.v1.Route.$Properties instead.
                 */

                /**
                 * Shape of a Route.
                 * @typedef {gaios.client.v1.Route.$Properties} gaios.client.v1.Route.$Shape
                 */

                /**
                 * Constructs a new Route.
                 * @memberof gaios.client.v1
                 * @classdesc Represents a Route.
                 * @constructor
                 * @param {gaios.client.v1.Route.$Properties=} [properties] Properties to set
                 * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
                 */
                const Route = function (properties) {
                    this.members = [];
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                /**
                 * Route groupIdx.
                 * @member {number} groupIdx
                 * @memberof gaios.client.v1.Route
                 * @instance
                 */
                Route.prototype.groupIdx = 0;

                /**
                 * Route leader.
                 * @member {number} leader
                 * @memberof gaios.client.v1.Route
                 * @instance
                 */
                Route.prototype.leader = 0;

                /**
                 * Route members.
                 * @member {Array.<number>} members
                 * @memberof gaios.client.v1.Route
                 * @instance
                 */
                Route.prototype.members = $util.emptyArray;

                /**
                 * Route obstacle.
                 * @member {string} obstacle
                 * @memberof gaios.client.v1.Route
                 * @instance
                 */
                Route.prototype.obstacle = "";

                /**
                 * Encodes the specified Route message. Does not implicitly {@link gaios.client.v1.Route.verify|verify} messages.
                 * @function encode
                 * @memberof gaios.client.v1.Route
                 * @static
                 * @param {gaios.client.v1.Route.$Properties} message Route message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Route.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.groupIdx != null && $Object.hasOwnProperty.call(message, "groupIdx") && message.groupIdx !== 0)
                        writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.groupIdx);
                    if (message.leader != null && $Object.hasOwnProperty.call(message, "leader") && message.leader !== 0)
                        writer.uint32(/* id 2, wireType 0 =*/16).uint32(message.leader);
                    if (message.members != null && message.members.length)
                        writer.uint32(/* id 3, wireType 2 =*/26).uint32s(message.members);
                    if (message.obstacle != null && $Object.hasOwnProperty.call(message, "obstacle") && message.obstacle !== "")
                        writer.uint32(/* id 4, wireType 2 =*/34).string(message.obstacle);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                /**
                 * Decodes a Route message from the specified reader or buffer.
                 * @function decode
                 * @memberof gaios.client.v1.Route
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {gaios.client.v1.Route & gaios.client.v1.Route.$Shape} Route
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Route.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message, value;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.gaios.client.v1.Route();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.uint32())
                                    message.groupIdx = value;
                                else
                                    delete message.groupIdx;
                                continue;
                            }
                        case 2: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.uint32())
                                    message.leader = value;
                                else
                                    delete message.leader;
                                continue;
                            }
                        case 3: {
                                if (wireType === 2) {
                                    if (!(message.members && message.members.length))
                                        message.members = [];
                                    reader.uint32s(message.members);
                                    continue;
                                }
                                if (wireType !== 0)
                                    break;
                                if (!(message.members && message.members.length))
                                    message.members = [];
                                message.members.push(reader.uint32());
                                continue;
                            }
                        case 4: {
                                if (wireType !== 2)
                                    break;
                                if ((value = reader.stringVerify()).length)
                                    message.obstacle = value;
                                else
                                    delete message.obstacle;
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return Route;
            })();

            v1.Request = (function() {

                /**
                 * Properties of a Request.
                 * @typedef {Object} gaios.client.v1.Request.$Properties
                 * @property {number} [id] Request id
                 * @property {gaios.client.v1.Request.Kind} [kind] Request kind
                 * @property {number} [groupIdx] Request groupIdx
                 * @property {number} [smId] Request smId
                 * @property {number} [timeoutMs] Request timeoutMs
                 * @property {string} [name] Request name
                 * @property {Uint8Array} [argument] Request argument
                 * @property {string} [session] Request session
                 * @property {number} [gid] Request gid
                 * @property {number} [number] Request number
                 * @property {number} [floor] Request floor
                 * @property {string} [after] Request after
                 * @property {number} [groups] Request groups
                 * @property {string} [idempotencyKey] Request idempotencyKey
                 * @property {number} [viewRound] Request viewRound
                 * @property {string} [key] Request key
                 * @property {string} [traceparent] Request traceparent
                 * @property {gaios.client.v1.Request.Kind} [routedKind] Request routedKind
                 * @property {number} [minVersion] Request minVersion
                 * @property {boolean} [isUrgent] Request isUrgent
                 * @property {boolean} [isNearby] Request isNearby
                 * @property {number} [instanceId] Request instanceId
                 * @property {number} [staleMs] Request staleMs
                 * @property {boolean} [mayCancel] Request mayCancel
                 * @property {boolean} [mayLeave] Request mayLeave
                 * @property {boolean} [hasPlace] Request hasPlace
                 * @property {number} [slot] Request slot
                 * @property {number} [epoch] Request epoch
                 * @property {Uint8Array} [openSlots] Request openSlots
                 * @property {string} [clientId] Request clientId
                 * @property {number} [ifMasterVersion] Request ifMasterVersion
                 * @property {boolean} [confirm] Request confirm
                 * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
                 */

                /**
                 * Properties of a Request.
                 * @memberof gaios.client.v1
                 * @interface IRequest
                 * @augments gaios.client.v1.Request.$Properties
                 * @deprecated Use gaios.client.v1.Request.$Properties instead.
                 */

                /**
                 * Shape of a Request.
                 * @typedef {gaios.client.v1.Request.$Properties} gaios.client.v1.Request.$Shape
                 */

                /**
                 * Constructs a new Request.
                 * @memberof gaios.client.v1
                 * @classdesc Represents a Request.
                 * @constructor
                 * @param {gaios.client.v1.Request.$Properties=} [properties] Properties to set
                 * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
                 */
                const Request = function (properties) {
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                /**
                 * Request id.
                 * @member {number} id
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.id = 0;

                /**
                 * Request kind.
                 * @member {gaios.client.v1.Request.Kind} kind
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.kind = 0;

                /**
                 * Request groupIdx.
                 * @member {number} groupIdx
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.groupIdx = 0;

                /**
                 * Request smId.
                 * @member {number} smId
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.smId = 0;

                /**
                 * Request timeoutMs.
                 * @member {number} timeoutMs
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.timeoutMs = 0;

                /**
                 * Request name.
                 * @member {string} name
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.name = "";

                /**
                 * Request argument.
                 * @member {Uint8Array} argument
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.argument = $util.newBuffer([]);

                /**
                 * Request session.
                 * @member {string} session
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.session = "";

                /**
                 * Request gid.
                 * @member {number} gid
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.gid = 0;

                /**
                 * Request number.
                 * @member {number} number
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.number = 0;

                /**
                 * Request floor.
                 * @member {number} floor
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.floor = 0;

                /**
                 * Request after.
                 * @member {string} after
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.after = "";

                /**
                 * Request groups.
                 * @member {number} groups
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.groups = 0;

                /**
                 * Request idempotencyKey.
                 * @member {string} idempotencyKey
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.idempotencyKey = "";

                /**
                 * Request viewRound.
                 * @member {number} viewRound
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.viewRound = 0;

                /**
                 * Request key.
                 * @member {string} key
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.key = "";

                /**
                 * Request traceparent.
                 * @member {string} traceparent
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.traceparent = "";

                /**
                 * Request routedKind.
                 * @member {gaios.client.v1.Request.Kind} routedKind
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.routedKind = 0;

                /**
                 * Request minVersion.
                 * @member {number} minVersion
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.minVersion = 0;

                /**
                 * Request isUrgent.
                 * @member {boolean} isUrgent
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.isUrgent = false;

                /**
                 * Request isNearby.
                 * @member {boolean} isNearby
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.isNearby = false;

                /**
                 * Request instanceId.
                 * @member {number} instanceId
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.instanceId = 0;

                /**
                 * Request staleMs.
                 * @member {number} staleMs
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.staleMs = 0;

                /**
                 * Request mayCancel.
                 * @member {boolean} mayCancel
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.mayCancel = false;

                /**
                 * Request mayLeave.
                 * @member {boolean} mayLeave
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.mayLeave = false;

                /**
                 * Request hasPlace.
                 * @member {boolean} hasPlace
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.hasPlace = false;

                /**
                 * Request slot.
                 * @member {number} slot
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.slot = 0;

                /**
                 * Request epoch.
                 * @member {number} epoch
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.epoch = 0;

                /**
                 * Request openSlots.
                 * @member {Uint8Array} openSlots
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.openSlots = $util.newBuffer([]);

                /**
                 * Request clientId.
                 * @member {string} clientId
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.clientId = "";

                /**
                 * Request ifMasterVersion.
                 * @member {number} ifMasterVersion
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.ifMasterVersion = 0;

                /**
                 * Request confirm.
                 * @member {boolean} confirm
                 * @memberof gaios.client.v1.Request
                 * @instance
                 */
                Request.prototype.confirm = false;

                /**
                 * Encodes the specified Request message. Does not implicitly {@link gaios.client.v1.Request.verify|verify} messages.
                 * @function encode
                 * @memberof gaios.client.v1.Request
                 * @static
                 * @param {gaios.client.v1.Request.$Properties} message Request message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Request.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.id != null && $Object.hasOwnProperty.call(message, "id") && message.id !== 0)
                        writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.id);
                    if (message.kind != null && $Object.hasOwnProperty.call(message, "kind") && message.kind !== 0)
                        writer.uint32(/* id 2, wireType 0 =*/16).int32(message.kind);
                    if (message.groupIdx != null && $Object.hasOwnProperty.call(message, "groupIdx") && message.groupIdx !== 0)
                        writer.uint32(/* id 3, wireType 0 =*/24).uint32(message.groupIdx);
                    if (message.smId != null && $Object.hasOwnProperty.call(message, "smId") && message.smId !== 0)
                        writer.uint32(/* id 4, wireType 0 =*/32).uint32(message.smId);
                    if (message.timeoutMs != null && $Object.hasOwnProperty.call(message, "timeoutMs") && message.timeoutMs !== 0)
                        writer.uint32(/* id 5, wireType 0 =*/40).uint32(message.timeoutMs);
                    if (message.name != null && $Object.hasOwnProperty.call(message, "name") && message.name !== "")
                        writer.uint32(/* id 6, wireType 2 =*/50).string(message.name);
                    if (message.argument != null && $Object.hasOwnProperty.call(message, "argument") && message.argument.length)
                        writer.uint32(/* id 7, wireType 2 =*/58).bytes(message.argument);
                    if (message.session != null && $Object.hasOwnProperty.call(message, "session") && message.session !== "")
                        writer.uint32(/* id 8, wireType 2 =*/66).string(message.session);
                    if (message.gid != null && $Object.hasOwnProperty.call(message, "gid") && !$Object.is(message.gid, 0))
                        writer.uint32(/* id 9, wireType 1 =*/73).double(message.gid);
                    if (message.number != null && $Object.hasOwnProperty.call(message, "number") && !$Object.is(message.number, 0))
                        writer.uint32(/* id 10, wireType 1 =*/81).double(message.number);
                    if (message.floor != null && $Object.hasOwnProperty.call(message, "floor") && !$Object.is(message.floor, 0))
                        writer.uint32(/* id 11, wireType 1 =*/89).double(message.floor);
                    if (message.after != null && $Object.hasOwnProperty.call(message, "after") && message.after !== "")
                        writer.uint32(/* id 12, wireType 2 =*/98).string(message.after);
                    if (message.groups != null && $Object.hasOwnProperty.call(message, "groups") && message.groups !== 0)
                        writer.uint32(/* id 13, wireType 0 =*/104).uint32(message.groups);
                    if (message.idempotencyKey != null && $Object.hasOwnProperty.call(message, "idempotencyKey") && message.idempotencyKey !== "")
                        writer.uint32(/* id 14, wireType 2 =*/114).string(message.idempotencyKey);
                    if (message.viewRound != null && $Object.hasOwnProperty.call(message, "viewRound") && message.viewRound !== 0)
                        writer.uint32(/* id 15, wireType 0 =*/120).uint32(message.viewRound);
                    if (message.key != null && $Object.hasOwnProperty.call(message, "key") && message.key !== "")
                        writer.uint32(/* id 16, wireType 2 =*/130).string(message.key);
                    if (message.traceparent != null && $Object.hasOwnProperty.call(message, "traceparent") && message.traceparent !== "")
                        writer.uint32(/* id 17, wireType 2 =*/138).string(message.traceparent);
                    if (message.routedKind != null && $Object.hasOwnProperty.call(message, "routedKind") && message.routedKind !== 0)
                        writer.uint32(/* id 18, wireType 0 =*/144).int32(message.routedKind);
                    if (message.minVersion != null && $Object.hasOwnProperty.call(message, "minVersion") && !$Object.is(message.minVersion, 0))
                        writer.uint32(/* id 19, wireType 1 =*/153).double(message.minVersion);
                    if (message.isUrgent != null && $Object.hasOwnProperty.call(message, "isUrgent") && message.isUrgent !== false)
                        writer.uint32(/* id 20, wireType 0 =*/160).bool(message.isUrgent);
                    if (message.isNearby != null && $Object.hasOwnProperty.call(message, "isNearby") && message.isNearby !== false)
                        writer.uint32(/* id 21, wireType 0 =*/168).bool(message.isNearby);
                    if (message.instanceId != null && $Object.hasOwnProperty.call(message, "instanceId") && !$Object.is(message.instanceId, 0))
                        writer.uint32(/* id 22, wireType 1 =*/177).double(message.instanceId);
                    if (message.staleMs != null && $Object.hasOwnProperty.call(message, "staleMs") && !$Object.is(message.staleMs, 0))
                        writer.uint32(/* id 23, wireType 1 =*/185).double(message.staleMs);
                    if (message.mayCancel != null && $Object.hasOwnProperty.call(message, "mayCancel") && message.mayCancel !== false)
                        writer.uint32(/* id 24, wireType 0 =*/192).bool(message.mayCancel);
                    if (message.mayLeave != null && $Object.hasOwnProperty.call(message, "mayLeave") && message.mayLeave !== false)
                        writer.uint32(/* id 25, wireType 0 =*/200).bool(message.mayLeave);
                    if (message.hasPlace != null && $Object.hasOwnProperty.call(message, "hasPlace") && message.hasPlace !== false)
                        writer.uint32(/* id 26, wireType 0 =*/208).bool(message.hasPlace);
                    if (message.slot != null && $Object.hasOwnProperty.call(message, "slot") && message.slot !== 0)
                        writer.uint32(/* id 27, wireType 0 =*/216).uint32(message.slot);
                    if (message.epoch != null && $Object.hasOwnProperty.call(message, "epoch") && !$Object.is(message.epoch, 0))
                        writer.uint32(/* id 28, wireType 1 =*/225).double(message.epoch);
                    if (message.openSlots != null && $Object.hasOwnProperty.call(message, "openSlots") && message.openSlots.length)
                        writer.uint32(/* id 29, wireType 2 =*/234).bytes(message.openSlots);
                    if (message.clientId != null && $Object.hasOwnProperty.call(message, "clientId") && message.clientId !== "")
                        writer.uint32(/* id 30, wireType 2 =*/242).string(message.clientId);
                    if (message.ifMasterVersion != null && $Object.hasOwnProperty.call(message, "ifMasterVersion") && !$Object.is(message.ifMasterVersion, 0))
                        writer.uint32(/* id 31, wireType 1 =*/249).double(message.ifMasterVersion);
                    if (message.confirm != null && $Object.hasOwnProperty.call(message, "confirm") && message.confirm !== false)
                        writer.uint32(/* id 32, wireType 0 =*/256).bool(message.confirm);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                /**
                 * Decodes a Request message from the specified reader or buffer.
                 * @function decode
                 * @memberof gaios.client.v1.Request
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {gaios.client.v1.Request & gaios.client.v1.Request.$Shape} Request
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Request.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message, value;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.gaios.client.v1.Request();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.uint32())
                                    message.id = value;
                                else
                                    delete message.id;
                                continue;
                            }
                        case 2: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.int32())
                                    message.kind = value;
                                else
                                    delete message.kind;
                                continue;
                            }
                        case 3: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.uint32())
                                    message.groupIdx = value;
                                else
                                    delete message.groupIdx;
                                continue;
                            }
                        case 4: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.uint32())
                                    message.smId = value;
                                else
                                    delete message.smId;
                                continue;
                            }
                        case 5: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.uint32())
                                    message.timeoutMs = value;
                                else
                                    delete message.timeoutMs;
                                continue;
                            }
                        case 6: {
                                if (wireType !== 2)
                                    break;
                                if ((value = reader.stringVerify()).length)
                                    message.name = value;
                                else
                                    delete message.name;
                                continue;
                            }
                        case 7: {
                                if (wireType !== 2)
                                    break;
                                if ((value = reader.bytes()).length)
                                    message.argument = value;
                                else
                                    delete message.argument;
                                continue;
                            }
                        case 8: {
                                if (wireType !== 2)
                                    break;
                                if ((value = reader.stringVerify()).length)
                                    message.session = value;
                                else
                                    delete message.session;
                                continue;
                            }
                        case 9: {
                                if (wireType !== 1)
                                    break;
                                if (!$Object.is(value = reader.double(), 0))
                                    message.gid = value;
                                else
                                    delete message.gid;
                                continue;
                            }
                        case 10: {
                                if (wireType !== 1)
                                    break;
                                if (!$Object.is(value = reader.double(), 0))
                                    message.number = value;
                                else
                                    delete message.number;
                                continue;
                            }
                        case 11: {
                                if (wireType !== 1)
                                    break;
                                if (!$Object.is(value = reader.double(), 0))
                                    message.floor = value;
                                else
                                    delete message.floor;
                                continue;
                            }
                        case 12: {
                                if (wireType !== 2)
                                    break;
                                if ((value = reader.stringVerify()).length)
                                    message.after = value;
                                else
                                    delete message.after;
                                continue;
                            }
                        case 13: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.uint32())
                                    message.groups = value;
                                else
                                    delete message.groups;
                                continue;
                            }
                        case 14: {
                                if (wireType !== 2)
                                    break;
                                if ((value = reader.stringVerify()).length)
                                    message.idempotencyKey = value;
                                else
                                    delete message.idempotencyKey;
                                continue;
                            }
                        case 15: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.uint32())
                                    message.viewRound = value;
                                else
                                    delete message.viewRound;
                                continue;
                            }
                        case 16: {
                                if (wireType !== 2)
                                    break;
                                if ((value = reader.stringVerify()).length)
                                    message.key = value;
                                else
                                    delete message.key;
                                continue;
                            }
                        case 17: {
                                if (wireType !== 2)
                                    break;
                                if ((value = reader.stringVerify()).length)
                                    message.traceparent = value;
                                else
                                    delete message.traceparent;
                                continue;
                            }
                        case 18: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.int32())
                                    message.routedKind = value;
                                else
                                    delete message.routedKind;
                                continue;
                            }
                        case 19: {
                                if (wireType !== 1)
                                    break;
                                if (!$Object.is(value = reader.double(), 0))
                                    message.minVersion = value;
                                else
                                    delete message.minVersion;
                                continue;
                            }
                        case 20: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.bool())
                                    message.isUrgent = value;
                                else
                                    delete message.isUrgent;
                                continue;
                            }
                        case 21: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.bool())
                                    message.isNearby = value;
                                else
                                    delete message.isNearby;
                                continue;
                            }
                        case 22: {
                                if (wireType !== 1)
                                    break;
                                if (!$Object.is(value = reader.double(), 0))
                                    message.instanceId = value;
                                else
                                    delete message.instanceId;
                                continue;
                            }
                        case 23: {
                                if (wireType !== 1)
                                    break;
                                if (!$Object.is(value = reader.double(), 0))
                                    message.staleMs = value;
                                else
                                    delete message.staleMs;
                                continue;
                            }
                        case 24: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.bool())
                                    message.mayCancel = value;
                                else
                                    delete message.mayCancel;
                                continue;
                            }
                        case 25: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.bool())
                                    message.mayLeave = value;
                                else
                                    delete message.mayLeave;
                                continue;
                            }
                        case 26: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.bool())
                                    message.hasPlace = value;
                                else
                                    delete message.hasPlace;
                                continue;
                            }
                        case 27: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.uint32())
                                    message.slot = value;
                                else
                                    delete message.slot;
                                continue;
                            }
                        case 28: {
                                if (wireType !== 1)
                                    break;
                                if (!$Object.is(value = reader.double(), 0))
                                    message.epoch = value;
                                else
                                    delete message.epoch;
                                continue;
                            }
                        case 29: {
                                if (wireType !== 2)
                                    break;
                                if ((value = reader.bytes()).length)
                                    message.openSlots = value;
                                else
                                    delete message.openSlots;
                                continue;
                            }
                        case 30: {
                                if (wireType !== 2)
                                    break;
                                if ((value = reader.stringVerify()).length)
                                    message.clientId = value;
                                else
                                    delete message.clientId;
                                continue;
                            }
                        case 31: {
                                if (wireType !== 1)
                                    break;
                                if (!$Object.is(value = reader.double(), 0))
                                    message.ifMasterVersion = value;
                                else
                                    delete message.ifMasterVersion;
                                continue;
                            }
                        case 32: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.bool())
                                    message.confirm = value;
                                else
                                    delete message.confirm;
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                /**
                 * Kind enum.
                 * @name gaios.client.v1.Request.Kind
                 * @enum {number}
                 * @property {number} KIND_UNSPECIFIED=0 KIND_UNSPECIFIED value
                 * @property {number} DESCRIBE=1 DESCRIBE value
                 * @property {number} OPEN=2 OPEN value
                 * @property {number} CLOSE=3 CLOSE value
                 * @property {number} COMMAND=4 COMMAND value
                 * @property {number} VIEW=5 VIEW value
                 * @property {number} EVENTS=6 EVENTS value
                 * @property {number} GROUPS=7 GROUPS value
                 * @property {number} FEED=8 FEED value
                 * @property {number} KEYED_COMMAND=9 KEYED_COMMAND value
                 * @property {number} BOUNDED_VIEW=10 BOUNDED_VIEW value
                 * @property {number} LIVE=11 LIVE value
                 * @property {number} ROUTE=12 ROUTE value
                 * @property {number} VERSIONED_COMMAND=13 VERSIONED_COMMAND value
                 * @property {number} LOCATE=14 LOCATE value
                 * @property {number} CONDITIONAL_COMMAND=15 CONDITIONAL_COMMAND value
                 */
                Request.Kind = (function() {
                    const valuesById = $Object.create(null), values = $Object.create(valuesById);
                    values[valuesById[0] = "KIND_UNSPECIFIED"] = 0;
                    values[valuesById[1] = "DESCRIBE"] = 1;
                    values[valuesById[2] = "OPEN"] = 2;
                    values[valuesById[3] = "CLOSE"] = 3;
                    values[valuesById[4] = "COMMAND"] = 4;
                    values[valuesById[5] = "VIEW"] = 5;
                    values[valuesById[6] = "EVENTS"] = 6;
                    values[valuesById[7] = "GROUPS"] = 7;
                    values[valuesById[8] = "FEED"] = 8;
                    values[valuesById[9] = "KEYED_COMMAND"] = 9;
                    values[valuesById[10] = "BOUNDED_VIEW"] = 10;
                    values[valuesById[11] = "LIVE"] = 11;
                    values[valuesById[12] = "ROUTE"] = 12;
                    values[valuesById[13] = "VERSIONED_COMMAND"] = 13;
                    values[valuesById[14] = "LOCATE"] = 14;
                    values[valuesById[15] = "CONDITIONAL_COMMAND"] = 15;
                    return values;
                })();

                return Request;
            })();

            v1.Answer = (function() {

                /**
                 * Properties of an Answer.
                 * @typedef {Object} gaios.client.v1.Answer.$Properties
                 * @property {number} [id] Answer id
                 * @property {gaios.client.v1.Failure.$Properties} [failure] Answer failure
                 * @property {gaios.client.v1.Answer.Status} [status] Answer status
                 * @property {Uint8Array} [value] Answer value
                 * @property {Array.<gaios.client.v1.Member.$Properties>} [members] Answer members
                 * @property {string} [session] Answer session
                 * @property {number} [gid] Answer gid
                 * @property {Array.<Uint8Array>} [events] Answer events
                 * @property {string} [cursor] Answer cursor
                 * @property {number} [groups] Answer groups
                 * @property {Array.<number>} [numbers] Answer numbers
                 * @property {boolean} [isWide] Answer isWide
                 * @property {boolean} [hasResult] Answer hasResult
                 * @property {number} [groupIdx] Answer groupIdx
                 * @property {string} [key] Answer key
                 * @property {number} [instanceId] Answer instanceId
                 * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
                 */

                /**
                 * Properties of an Answer.
                 * @memberof gaios.client.v1
                 * @interface IAnswer
                 * @augments gaios.client.v1.Answer.$Properties
                 * @deprecated Use gaios.client.v1.Answer.$Properties instead.
                 */

                /**
                 * Shape of an Answer.
                 * @typedef {gaios.client.v1.Answer.$Properties} gaios.client.v1.Answer.$Shape
                 */

                /**
                 * Constructs a new Answer.
                 * @memberof gaios.client.v1
                 * @classdesc Represents an Answer.
                 * @constructor
                 * @param {gaios.client.v1.Answer.$Properties=} [properties] Properties to set
                 * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
                 */
                const Answer = function (properties) {
                    this.members = [];
                    this.events = [];
                    this.numbers = [];
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                /**
                 * Answer id.
                 * @member {number} id
                 * @memberof gaios.client.v1.Answer
                 * @instance
                 */
                Answer.prototype.id = 0;

                /**
                 * Answer failure.
                 * @member {gaios.client.v1.Failure} failure
                 * @memberof gaios.client.v1.Answer
                 * @instance
                 */
                Answer.prototype.failure = null;

                /**
                 * Answer status.
                 * @member {gaios.client.v1.Answer.Status} status
                 * @memberof gaios.client.v1.Answer
                 * @instance
                 */
                Answer.prototype.status = 0;

                /**
                 * Answer value.
                 * @member {Uint8Array} value
                 * @memberof gaios.client.v1.Answer
                 * @instance
                 */
                Answer.prototype.value = $util.newBuffer([]);

                /**
                 * Answer members.
                 * @member {Array.<gaios.client.v1.Member>} members
                 * @memberof gaios.client.v1.Answer
                 * @instance
                 */
                Answer.prototype.members = $util.emptyArray;

                /**
                 * Answer session.
                 * @member {string} session
                 * @memberof gaios.client.v1.Answer
                 * @instance
                 */
                Answer.prototype.session = "";

                /**
                 * Answer gid.
                 * @member {number} gid
                 * @memberof gaios.client.v1.Answer
                 * @instance
                 */
                Answer.prototype.gid = 0;

                /**
                 * Answer events.
                 * @member {Array.<Uint8Array>} events
                 * @memberof gaios.client.v1.Answer
                 * @instance
                 */
                Answer.prototype.events = $util.emptyArray;

                /**
                 * Answer cursor.
                 * @member {string} cursor
                 * @memberof gaios.client.v1.Answer
                 * @instance
                 */
                Answer.prototype.cursor = "";

                /**
                 * Answer groups.
                 * @member {number} groups
                 * @memberof gaios.client.v1.Answer
                 * @instance
                 */
                Answer.prototype.groups = 0;

                /**
                 * Answer numbers.
                 * @member {Array.<number>} numbers
                 * @memberof gaios.client.v1.Answer
                 * @instance
                 */
                Answer.prototype.numbers = $util.emptyArray;

                /**
                 * Answer isWide.
                 * @member {boolean} isWide
                 * @memberof gaios.client.v1.Answer
                 * @instance
                 */
                Answer.prototype.isWide = false;

                /**
                 * Answer hasResult.
                 * @member {boolean} hasResult
                 * @memberof gaios.client.v1.Answer
                 * @instance
                 */
                Answer.prototype.hasResult = false;

                /**
                 * Answer groupIdx.
                 * @member {number} groupIdx
                 * @memberof gaios.client.v1.Answer
                 * @instance
                 */
                Answer.prototype.groupIdx = 0;

                /**
                 * Answer key.
                 * @member {string} key
                 * @memberof gaios.client.v1.Answer
                 * @instance
                 */
                Answer.prototype.key = "";

                /**
                 * Answer instanceId.
                 * @member {number} instanceId
                 * @memberof gaios.client.v1.Answer
                 * @instance
                 */
                Answer.prototype.instanceId = 0;

                /**
                 * Encodes the specified Answer message. Does not implicitly {@link gaios.client.v1.Answer.verify|verify} messages.
                 * @function encode
                 * @memberof gaios.client.v1.Answer
                 * @static
                 * @param {gaios.client.v1.Answer.$Properties} message Answer message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Answer.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.id != null && $Object.hasOwnProperty.call(message, "id") && message.id !== 0)
                        writer.uint32(/* id 1, wireType 0 =*/8).uint32(message.id);
                    if (message.failure != null && $Object.hasOwnProperty.call(message, "failure"))
                        $root.gaios.client.v1.Failure.encode(message.failure, writer.uint32(/* id 2, wireType 2 =*/18).fork(), _depth + 1).ldelim();
                    if (message.status != null && $Object.hasOwnProperty.call(message, "status") && message.status !== 0)
                        writer.uint32(/* id 3, wireType 0 =*/24).int32(message.status);
                    if (message.value != null && $Object.hasOwnProperty.call(message, "value") && message.value.length)
                        writer.uint32(/* id 4, wireType 2 =*/34).bytes(message.value);
                    if (message.members != null && message.members.length)
                        for (let i = 0; i < message.members.length; ++i)
                            $root.gaios.client.v1.Member.encode(message.members[i], writer.uint32(/* id 5, wireType 2 =*/42).fork(), _depth + 1).ldelim();
                    if (message.session != null && $Object.hasOwnProperty.call(message, "session") && message.session !== "")
                        writer.uint32(/* id 6, wireType 2 =*/50).string(message.session);
                    if (message.gid != null && $Object.hasOwnProperty.call(message, "gid") && !$Object.is(message.gid, 0))
                        writer.uint32(/* id 7, wireType 1 =*/57).double(message.gid);
                    if (message.events != null && message.events.length)
                        for (let i = 0; i < message.events.length; ++i)
                            writer.uint32(/* id 8, wireType 2 =*/66).bytes(message.events[i]);
                    if (message.cursor != null && $Object.hasOwnProperty.call(message, "cursor") && message.cursor !== "")
                        writer.uint32(/* id 9, wireType 2 =*/74).string(message.cursor);
                    if (message.groups != null && $Object.hasOwnProperty.call(message, "groups") && message.groups !== 0)
                        writer.uint32(/* id 10, wireType 0 =*/80).uint32(message.groups);
                    if (message.numbers != null && message.numbers.length)
                        writer.uint32(/* id 11, wireType 2 =*/90).doubles(message.numbers);
                    if (message.isWide != null && $Object.hasOwnProperty.call(message, "isWide") && message.isWide !== false)
                        writer.uint32(/* id 12, wireType 0 =*/96).bool(message.isWide);
                    if (message.hasResult != null && $Object.hasOwnProperty.call(message, "hasResult") && message.hasResult !== false)
                        writer.uint32(/* id 13, wireType 0 =*/104).bool(message.hasResult);
                    if (message.groupIdx != null && $Object.hasOwnProperty.call(message, "groupIdx") && message.groupIdx !== 0)
                        writer.uint32(/* id 14, wireType 0 =*/112).uint32(message.groupIdx);
                    if (message.key != null && $Object.hasOwnProperty.call(message, "key") && message.key !== "")
                        writer.uint32(/* id 15, wireType 2 =*/122).string(message.key);
                    if (message.instanceId != null && $Object.hasOwnProperty.call(message, "instanceId") && !$Object.is(message.instanceId, 0))
                        writer.uint32(/* id 17, wireType 1 =*/137).double(message.instanceId);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                /**
                 * Decodes an Answer message from the specified reader or buffer.
                 * @function decode
                 * @memberof gaios.client.v1.Answer
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {gaios.client.v1.Answer & gaios.client.v1.Answer.$Shape} Answer
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Answer.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message, value;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.gaios.client.v1.Answer();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.uint32())
                                    message.id = value;
                                else
                                    delete message.id;
                                continue;
                            }
                        case 2: {
                                if (wireType !== 2)
                                    break;
                                message.failure = $root.gaios.client.v1.Failure.decode(reader, reader.size(), $undefined, _depth + 1, message.failure);
                                continue;
                            }
                        case 3: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.int32())
                                    message.status = value;
                                else
                                    delete message.status;
                                continue;
                            }
                        case 4: {
                                if (wireType !== 2)
                                    break;
                                if ((value = reader.bytes()).length)
                                    message.value = value;
                                else
                                    delete message.value;
                                continue;
                            }
                        case 5: {
                                if (wireType !== 2)
                                    break;
                                if (!(message.members && message.members.length))
                                    message.members = [];
                                message.members.push($root.gaios.client.v1.Member.decode(reader, reader.size(), $undefined, _depth + 1));
                                continue;
                            }
                        case 6: {
                                if (wireType !== 2)
                                    break;
                                if ((value = reader.stringVerify()).length)
                                    message.session = value;
                                else
                                    delete message.session;
                                continue;
                            }
                        case 7: {
                                if (wireType !== 1)
                                    break;
                                if (!$Object.is(value = reader.double(), 0))
                                    message.gid = value;
                                else
                                    delete message.gid;
                                continue;
                            }
                        case 8: {
                                if (wireType !== 2)
                                    break;
                                if (!(message.events && message.events.length))
                                    message.events = [];
                                message.events.push(reader.bytes());
                                continue;
                            }
                        case 9: {
                                if (wireType !== 2)
                                    break;
                                if ((value = reader.stringVerify()).length)
                                    message.cursor = value;
                                else
                                    delete message.cursor;
                                continue;
                            }
                        case 10: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.uint32())
                                    message.groups = value;
                                else
                                    delete message.groups;
                                continue;
                            }
                        case 11: {
                                if (wireType === 2) {
                                    if (!(message.numbers && message.numbers.length))
                                        message.numbers = [];
                                    reader.doubles(message.numbers);
                                    continue;
                                }
                                if (wireType !== 1)
                                    break;
                                if (!(message.numbers && message.numbers.length))
                                    message.numbers = [];
                                message.numbers.push(reader.double());
                                continue;
                            }
                        case 12: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.bool())
                                    message.isWide = value;
                                else
                                    delete message.isWide;
                                continue;
                            }
                        case 13: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.bool())
                                    message.hasResult = value;
                                else
                                    delete message.hasResult;
                                continue;
                            }
                        case 14: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.uint32())
                                    message.groupIdx = value;
                                else
                                    delete message.groupIdx;
                                continue;
                            }
                        case 15: {
                                if (wireType !== 2)
                                    break;
                                if ((value = reader.stringVerify()).length)
                                    message.key = value;
                                else
                                    delete message.key;
                                continue;
                            }
                        case 17: {
                                if (wireType !== 1)
                                    break;
                                if (!$Object.is(value = reader.double(), 0))
                                    message.instanceId = value;
                                else
                                    delete message.instanceId;
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                /**
                 * Status enum.
                 * @name gaios.client.v1.Answer.Status
                 * @enum {number}
                 * @property {number} RESULT=0 RESULT value
                 * @property {number} REJECTED=1 REJECTED value
                 * @property {number} LOST=2 LOST value
                 * @property {number} BACKLOG_FULL=3 BACKLOG_FULL value
                 * @property {number} EARLY=4 EARLY value
                 * @property {number} STALE=5 STALE value
                 * @property {number} EXPIRED=6 EXPIRED value
                 * @property {number} UNDECODABLE=7 UNDECODABLE value
                 * @property {number} FAILED=8 FAILED value
                 * @property {number} MOVED=9 MOVED value
                 * @property {number} SCANNED=10 SCANNED value
                 */
                Answer.Status = (function() {
                    const valuesById = $Object.create(null), values = $Object.create(valuesById);
                    values[valuesById[0] = "RESULT"] = 0;
                    values[valuesById[1] = "REJECTED"] = 1;
                    values[valuesById[2] = "LOST"] = 2;
                    values[valuesById[3] = "BACKLOG_FULL"] = 3;
                    values[valuesById[4] = "EARLY"] = 4;
                    values[valuesById[5] = "STALE"] = 5;
                    values[valuesById[6] = "EXPIRED"] = 6;
                    values[valuesById[7] = "UNDECODABLE"] = 7;
                    values[valuesById[8] = "FAILED"] = 8;
                    values[valuesById[9] = "MOVED"] = 9;
                    values[valuesById[10] = "SCANNED"] = 10;
                    return values;
                })();

                return Answer;
            })();

            v1.Member = (function() {

                /**
                 * Properties of a Member.
                 * @typedef {Object} gaios.client.v1.Member.$Properties
                 * @property {string} [name] Member name
                 * @property {boolean} [isView] Member isView
                 * @property {boolean} [takesArgument] Member takesArgument
                 * @property {boolean} [isFeed] Member isFeed
                 * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
                 */

                /**
                 * Properties of a Member.
                 * @memberof gaios.client.v1
                 * @interface IMember
                 * @augments gaios.client.v1.Member.$Properties
                 * @deprecated Use gaios.client.v1.Member.$Properties instead.
                 */

                /**
                 * Shape of a Member.
                 * @typedef {gaios.client.v1.Member.$Properties} gaios.client.v1.Member.$Shape
                 */

                /**
                 * Constructs a new Member.
                 * @memberof gaios.client.v1
                 * @classdesc Represents a Member.
                 * @constructor
                 * @param {gaios.client.v1.Member.$Properties=} [properties] Properties to set
                 * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
                 */
                const Member = function (properties) {
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                /**
                 * Member name.
                 * @member {string} name
                 * @memberof gaios.client.v1.Member
                 * @instance
                 */
                Member.prototype.name = "";

                /**
                 * Member isView.
                 * @member {boolean} isView
                 * @memberof gaios.client.v1.Member
                 * @instance
                 */
                Member.prototype.isView = false;

                /**
                 * Member takesArgument.
                 * @member {boolean} takesArgument
                 * @memberof gaios.client.v1.Member
                 * @instance
                 */
                Member.prototype.takesArgument = false;

                /**
                 * Member isFeed.
                 * @member {boolean} isFeed
                 * @memberof gaios.client.v1.Member
                 * @instance
                 */
                Member.prototype.isFeed = false;

                /**
                 * Encodes the specified Member message. Does not implicitly {@link gaios.client.v1.Member.verify|verify} messages.
                 * @function encode
                 * @memberof gaios.client.v1.Member
                 * @static
                 * @param {gaios.client.v1.Member.$Properties} message Member message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Member.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.name != null && $Object.hasOwnProperty.call(message, "name") && message.name !== "")
                        writer.uint32(/* id 1, wireType 2 =*/10).string(message.name);
                    if (message.isView != null && $Object.hasOwnProperty.call(message, "isView") && message.isView !== false)
                        writer.uint32(/* id 2, wireType 0 =*/16).bool(message.isView);
                    if (message.takesArgument != null && $Object.hasOwnProperty.call(message, "takesArgument") && message.takesArgument !== false)
                        writer.uint32(/* id 3, wireType 0 =*/24).bool(message.takesArgument);
                    if (message.isFeed != null && $Object.hasOwnProperty.call(message, "isFeed") && message.isFeed !== false)
                        writer.uint32(/* id 4, wireType 0 =*/32).bool(message.isFeed);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                /**
                 * Decodes a Member message from the specified reader or buffer.
                 * @function decode
                 * @memberof gaios.client.v1.Member
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {gaios.client.v1.Member & gaios.client.v1.Member.$Shape} Member
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Member.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message, value;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.gaios.client.v1.Member();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 2)
                                    break;
                                if ((value = reader.stringVerify()).length)
                                    message.name = value;
                                else
                                    delete message.name;
                                continue;
                            }
                        case 2: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.bool())
                                    message.isView = value;
                                else
                                    delete message.isView;
                                continue;
                            }
                        case 3: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.bool())
                                    message.takesArgument = value;
                                else
                                    delete message.takesArgument;
                                continue;
                            }
                        case 4: {
                                if (wireType !== 0)
                                    break;
                                if (value = reader.bool())
                                    message.isFeed = value;
                                else
                                    delete message.isFeed;
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return Member;
            })();

            v1.Failure = (function() {

                /**
                 * Properties of a Failure.
                 * @typedef {Object} gaios.client.v1.Failure.$Properties
                 * @property {string} [code] Failure code
                 * @property {string} [message] Failure message
                 * @property {string} [outcome] Failure outcome
                 * @property {string} [facts] Failure facts
                 * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
                 */

                /**
                 * Properties of a Failure.
                 * @memberof gaios.client.v1
                 * @interface IFailure
                 * @augments gaios.client.v1.Failure.$Properties
                 * @deprecated Use gaios.client.v1.Failure.$Properties instead.
                 */

                /**
                 * Shape of a Failure.
                 * @typedef {gaios.client.v1.Failure.$Properties} gaios.client.v1.Failure.$Shape
                 */

                /**
                 * Constructs a new Failure.
                 * @memberof gaios.client.v1
                 * @classdesc Represents a Failure.
                 * @constructor
                 * @param {gaios.client.v1.Failure.$Properties=} [properties] Properties to set
                 * @property {Array.<Uint8Array>} [$unknowns] Unknown fields preserved while decoding when enabled
                 */
                const Failure = function (properties) {
                    if (properties)
                        for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                            if (properties[keys[i]] != null && keys[i] !== "__proto__")
                                this[keys[i]] = properties[keys[i]];
                };

                /**
                 * Failure code.
                 * @member {string} code
                 * @memberof gaios.client.v1.Failure
                 * @instance
                 */
                Failure.prototype.code = "";

                /**
                 * Failure message.
                 * @member {string} message
                 * @memberof gaios.client.v1.Failure
                 * @instance
                 */
                Failure.prototype.message = "";

                /**
                 * Failure outcome.
                 * @member {string} outcome
                 * @memberof gaios.client.v1.Failure
                 * @instance
                 */
                Failure.prototype.outcome = "";

                /**
                 * Failure facts.
                 * @member {string} facts
                 * @memberof gaios.client.v1.Failure
                 * @instance
                 */
                Failure.prototype.facts = "";

                /**
                 * Encodes the specified Failure message. Does not implicitly {@link gaios.client.v1.Failure.verify|verify} messages.
                 * @function encode
                 * @memberof gaios.client.v1.Failure
                 * @static
                 * @param {gaios.client.v1.Failure.$Properties} message Failure message or plain object to encode
                 * @param {$protobuf.Writer} [writer] Writer to encode to
                 * @returns {$protobuf.Writer} Writer
                 */
                Failure.encode = function (message, writer, _depth) {
                    if (!writer)
                        writer = $Writer.create();
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $util.recursionLimit)
                        throw $Error("max depth exceeded");
                    if (message.code != null && $Object.hasOwnProperty.call(message, "code") && message.code !== "")
                        writer.uint32(/* id 1, wireType 2 =*/10).string(message.code);
                    if (message.message != null && $Object.hasOwnProperty.call(message, "message") && message.message !== "")
                        writer.uint32(/* id 2, wireType 2 =*/18).string(message.message);
                    if (message.outcome != null && $Object.hasOwnProperty.call(message, "outcome") && message.outcome !== "")
                        writer.uint32(/* id 3, wireType 2 =*/26).string(message.outcome);
                    if (message.facts != null && $Object.hasOwnProperty.call(message, "facts") && message.facts !== "")
                        writer.uint32(/* id 4, wireType 2 =*/34).string(message.facts);
                    if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                        for (let i = 0; i < message.$unknowns.length; ++i)
                            writer.raw(message.$unknowns[i]);
                    return writer;
                };

                /**
                 * Decodes a Failure message from the specified reader or buffer.
                 * @function decode
                 * @memberof gaios.client.v1.Failure
                 * @static
                 * @param {$protobuf.Reader|Uint8Array} reader Reader or buffer to decode from
                 * @param {number} [length] Message length if known beforehand
                 * @returns {gaios.client.v1.Failure & gaios.client.v1.Failure.$Shape} Failure
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                Failure.decode = function (reader, length, _end, _depth, _target) {
                    if (!(reader instanceof $Reader))
                        reader = $Reader.create(reader);
                    if (_depth === $undefined)
                        _depth = 0;
                    if (_depth > $Reader.recursionLimit)
                        throw $Error("max depth exceeded");
                    let end, message, value;
                    if (length === $undefined)
                        end = reader.len;
                    else {
                        end = reader.pos + length;
                        if (end > reader.len)
                            throw $RangeError("index out of range");
                        length = reader.len;
                        reader.len = end;
                    }
                    message = _target || new $root.gaios.client.v1.Failure();
                    while (reader.pos < end) {
                        let start = reader.pos;
                        let tag = reader.tag();
                        if (tag === _end) {
                            _end = $undefined;
                            break;
                        }
                        let wireType = tag & 7;
                        switch (tag >>>= 3) {
                        case 1: {
                                if (wireType !== 2)
                                    break;
                                if ((value = reader.stringVerify()).length)
                                    message.code = value;
                                else
                                    delete message.code;
                                continue;
                            }
                        case 2: {
                                if (wireType !== 2)
                                    break;
                                if ((value = reader.stringVerify()).length)
                                    message.message = value;
                                else
                                    delete message.message;
                                continue;
                            }
                        case 3: {
                                if (wireType !== 2)
                                    break;
                                if ((value = reader.stringVerify()).length)
                                    message.outcome = value;
                                else
                                    delete message.outcome;
                                continue;
                            }
                        case 4: {
                                if (wireType !== 2)
                                    break;
                                if ((value = reader.stringVerify()).length)
                                    message.facts = value;
                                else
                                    delete message.facts;
                                continue;
                            }
                        }
                        reader.skipType(wireType, _depth, tag);
                        if (!reader.discardUnknown) {
                            $util.makeProp(message, "$unknowns", false);
                            (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                        }
                    }
                    if (length !== $undefined) {
                        if (reader.pos !== end)
                            throw $RangeError("index out of range");
                        reader.len = length;
                    }
                    if (_end !== $undefined)
                        throw $Error("missing end group");
                    return message;
                };

                return Failure;
            })();

            return v1;
        })();

        return client;
    })();

    return gaios;
})();

export {
  $root as default
};
