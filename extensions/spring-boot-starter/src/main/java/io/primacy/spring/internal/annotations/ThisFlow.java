package io.primacy.spring.internal.annotations;

import java.lang.classfile.CodeElement;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.ArrayLoadInstruction;
import java.lang.classfile.instruction.ArrayStoreInstruction;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.ConvertInstruction;
import java.lang.classfile.instruction.ExceptionCatch;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.LookupSwitchInstruction;
import java.lang.classfile.instruction.MonitorInstruction;
import java.lang.classfile.instruction.NewMultiArrayInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.NewPrimitiveArrayInstruction;
import java.lang.classfile.instruction.NewReferenceArrayInstruction;
import java.lang.classfile.instruction.OperatorInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.classfile.instruction.StackInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.classfile.instruction.SwitchCase;
import java.lang.classfile.instruction.TableSwitchInstruction;
import java.lang.classfile.instruction.ThrowInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Follows one object, the bean, through the bytecode of a method, to find the calls that get it as
 * their receiver or as an argument.
 *
 * <p>The instruction of a call does not name its receiver. Both {@code pay(a)} and {@code
 * other.pay(a)} first push a receiver onto the operand stack, then compute their arguments, and
 * only then invoke {@code pay}. So this class replays the stack, and notes which slots hold the
 * bean. Where branches meet, a slot counts only if it holds the bean on all of them. A loop is
 * replayed once.
 */
final class ThisFlow {

  /**
   * A call, or a lambda or method reference that will make one.
   *
   * @param self the local variables of the called method that hold the bean
   */
  record Invocation(
      Kind kind, ClassDesc owner, String name, MethodTypeDesc type, Set<Integer> self) {

    enum Kind {
      STATIC,
      /** A call of a constructor, or one that ignores overrides, such as {@code super.pay()}. */
      SPECIAL,
      VIRTUAL
    }

    boolean isOnThis() {
      return kind != Kind.STATIC && self.contains(0);
    }
  }

  /** Where the bean is at one instruction. A long or a double takes two slots. */
  private record State(int height, Set<Integer> stack, Set<Integer> locals) {

    State meet(State other) {
      return new State(height, common(stack, other.stack), common(locals, other.locals));
    }

    private static Set<Integer> common(Set<Integer> first, Set<Integer> second) {
      Set<Integer> both = new HashSet<>(first);
      both.retainAll(second);
      return both;
    }
  }

  private static final ClassDesc LAMBDAS = ClassDesc.of("java.lang.invoke.LambdaMetafactory");

  private final Set<Integer> parameters;
  private final List<Invocation> invocations = new ArrayList<>();
  private final Map<Label, State> jumps = new HashMap<>();
  private final Set<Integer> stack = new HashSet<>();
  private final Set<Integer> locals = new HashSet<>();
  private int height;
  private boolean continues = true; // False after an instruction that always jumps or returns.

  private ThisFlow(Set<Integer> parameters) {
    this.parameters = parameters;
    locals.addAll(parameters);
  }

  /**
   * Returns the method's calls that involve the bean.
   *
   * @param self the local variables that hold the bean when the method begins. If there are none,
   *     the bean is the outer instance of the method's class
   */
  static List<Invocation> invocations(MethodModel method, Set<Integer> self) {
    ThisFlow flow = new ThisFlow(self);
    method.code().ifPresent(code -> code.forEach(flow::replay));
    return flow.invocations;
  }

  private void replay(CodeElement element) {
    switch (element) {
      case ExceptionCatch handler ->
          jumps.put(handler.handler(), new State(1, Set.of(), parameters));
      case LabelTarget target -> arriveAt(target.label());
      case Instruction instruction -> execute(instruction);
      default -> {}
    }
  }

  private void arriveAt(Label label) {
    State jumped = jumps.get(label);
    if (jumped != null) {
      State state = continues ? jumped.meet(state()) : jumped;
      height = state.height();
      stack.clear();
      stack.addAll(state.stack());
      locals.clear();
      locals.addAll(state.locals());
      continues = true;
    }
  }

  private State state() {
    return new State(height, Set.copyOf(stack), Set.copyOf(locals));
  }

  private void execute(Instruction instruction) {
    switch (instruction) {
      case LoadInstruction load -> push(load.typeKind(), locals.contains(load.slot()));
      case StoreInstruction store -> store(store);
      case InvokeInstruction call -> invoke(call);
      case InvokeDynamicInstruction call -> invoke(call);
      case FieldInstruction field -> access(field);
      case StackInstruction shuffle -> shuffle(shuffle.opcode());
      case BranchInstruction branch -> branch(branch);
      case TableSwitchInstruction table -> select(table.cases(), table.defaultTarget());
      case LookupSwitchInstruction lookup -> select(lookup.cases(), lookup.defaultTarget());
      case ReturnInstruction _, ThrowInstruction _ -> continues = false;
      case OperatorInstruction operator -> operate(operator);
      case ConstantInstruction constant -> replace(0, constant.typeKind());
      case ConvertInstruction convert -> replace(convert.fromType().slotSize(), convert.toType());
      case ArrayLoadInstruction load -> replace(2, load.typeKind());
      case ArrayStoreInstruction store -> pop(2 + store.typeKind().slotSize());
      case NewObjectInstruction _ -> replace(0, TypeKind.REFERENCE);
      case NewPrimitiveArrayInstruction _, NewReferenceArrayInstruction _ ->
          replace(1, TypeKind.REFERENCE);
      case NewMultiArrayInstruction array -> replace(array.dimensions(), TypeKind.REFERENCE);
      case TypeCheckInstruction check when check.opcode() == Opcode.INSTANCEOF ->
          replace(1, TypeKind.INT);
      case MonitorInstruction _ -> pop(1);
      default -> {} // A cast, an increment or a nop leaves the stack as it is.
    }
  }

  private void store(StoreInstruction store) {
    locals.remove(store.slot());
    if (!pop(store.typeKind().slotSize()).isEmpty()) {
      locals.add(store.slot());
    }
  }

  private void invoke(InvokeInstruction call) {
    Invocation.Kind kind =
        switch (call.opcode()) {
          case INVOKESTATIC -> Invocation.Kind.STATIC;
          case INVOKESPECIAL -> Invocation.Kind.SPECIAL;
          default -> Invocation.Kind.VIRTUAL;
        };
    MethodTypeDesc type = call.typeSymbol();
    Set<Integer> self = pop(slotsOf(type) + (kind == Invocation.Kind.STATIC ? 0 : 1));
    note(new Invocation(kind, call.owner().asSymbol(), call.name().stringValue(), type, self));
    replace(0, TypeKind.from(type.returnType()));
  }

  /* What a lambda or method reference captures becomes the first arguments of its method. */
  private void invoke(InvokeDynamicInstruction call) {
    Set<Integer> self = pop(slotsOf(call.typeSymbol()));
    if (call.bootstrapMethod().owner().equals(LAMBDAS)
        && call.bootstrapArgs().get(1) instanceof DirectMethodHandleDesc target
        && target.kind() != DirectMethodHandleDesc.Kind.CONSTRUCTOR) {
      Invocation.Kind kind =
          switch (target.kind()) {
            case STATIC, INTERFACE_STATIC -> Invocation.Kind.STATIC;
            case SPECIAL, INTERFACE_SPECIAL -> Invocation.Kind.SPECIAL;
            default -> Invocation.Kind.VIRTUAL;
          };
      MethodTypeDesc type = MethodTypeDesc.ofDescriptor(target.lookupDescriptor());
      note(new Invocation(kind, target.owner(), target.methodName(), type, self));
    }
    replace(0, TypeKind.from(call.typeSymbol().returnType()));
  }

  private void note(Invocation call) {
    if (!call.self().isEmpty()) {
      invocations.add(call);
    }
  }

  private static int slotsOf(MethodTypeDesc type) {
    return type.parameterList().stream().mapToInt(each -> TypeKind.from(each).slotSize()).sum();
  }

  private void access(FieldInstruction field) {
    TypeKind type = TypeKind.from(field.typeSymbol());
    switch (field.opcode()) {
      case GETSTATIC -> replace(0, type);
      case PUTSTATIC -> pop(type.slotSize());
      case PUTFIELD -> pop(1 + type.slotSize());
      default -> {
        pop(1);
        push(type, parameters.isEmpty() && field.name().stringValue().startsWith("this$"));
      }
    }
  }

  private void operate(OperatorInstruction operator) {
    TypeKind type = operator.typeKind();
    switch (operator.opcode()) {
      case ARRAYLENGTH -> replace(1, TypeKind.INT);
      case INEG, LNEG, FNEG, DNEG -> {}
      case LSHL, LSHR, LUSHR -> replace(3, type);
      case LCMP, FCMPL, FCMPG, DCMPL, DCMPG -> replace(2 * type.slotSize(), TypeKind.INT);
      default -> replace(2 * type.slotSize(), type);
    }
  }

  private void shuffle(Opcode opcode) {
    switch (opcode) {
      case POP -> pop(1);
      case POP2 -> pop(2);
      case DUP -> rearrange(1, 0, 0);
      case DUP_X1 -> rearrange(2, 1, 0, 1);
      case DUP_X2 -> rearrange(3, 2, 0, 1, 2);
      case DUP2 -> rearrange(2, 0, 1, 0, 1);
      case DUP2_X1 -> rearrange(3, 1, 2, 0, 1, 2);
      case DUP2_X2 -> rearrange(4, 2, 3, 0, 1, 2, 3);
      default -> rearrange(2, 1, 0); // SWAP
    }
  }

  /** Pops some slots, and pushes them again in the given order. The deepest has the number 0. */
  private void rearrange(int slots, int... order) {
    Set<Integer> self = pop(slots);
    for (int slot : order) {
      push(TypeKind.REFERENCE, self.contains(slot));
    }
  }

  private void branch(BranchInstruction branch) {
    boolean isGoto = branch.opcode() == Opcode.GOTO || branch.opcode() == Opcode.GOTO_W;
    boolean comparesTwo = branch.opcode().name().startsWith("IF_"); // Such as IF_ICMPEQ.
    pop(isGoto ? 0 : comparesTwo ? 2 : 1);
    jumps.merge(branch.target(), state(), State::meet);
    continues = !isGoto;
  }

  private void select(List<SwitchCase> cases, Label otherwise) {
    pop(1);
    cases.forEach(each -> jumps.merge(each.target(), state(), State::meet));
    jumps.merge(otherwise, state(), State::meet);
    continues = false;
  }

  /** Pops the operands of an instruction, and pushes a result that is not the bean. */
  private void replace(int operandSlots, TypeKind result) {
    pop(operandSlots);
    push(result, /* isBean= */ false);
  }

  private void push(TypeKind type, boolean isBean) {
    if (isBean) {
      stack.add(height);
    }
    height += type.slotSize();
  }

  /** Pops some slots, and returns those that held the bean. The deepest has the number 0. */
  private Set<Integer> pop(int slots) {
    height -= slots;
    Set<Integer> self = new HashSet<>();
    for (int slot = 0; slot < slots; slot++) {
      if (stack.remove(height + slot)) {
        self.add(slot);
      }
    }
    return self;
  }
}
