using System.Collections.Concurrent;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Akka.Consensus.Tests.Structure;

/// <summary>Finds the references between the types of an assembly, from the compiled code and not from <c>using</c> lines.</summary>
/// <remarks>
/// It reads signatures, fields, attributes and method bodies. Nested types count as their containing type, and so do the types that the
/// compiler generates for lambdas, iterators and async methods. Constants are not detected, because the compiler inlines them.
/// </remarks>
public sealed class AssemblyArrows
{
    // Reading takes seconds. The modules are large, so they are kept only as long as this fixture.
    private readonly ConcurrentDictionary<string, HashSet<(TypeName From, TypeReference To)>> _references = [];

    internal HashSet<Arrow> Of(string assemblyPath) => Of(assemblyPath, target => target.Scope == target.Module);

    /// <summary>The references to certain types, which may be in other assemblies.</summary>
    internal HashSet<Arrow> Of(string assemblyPath, Predicate<TypeReference> isTarget) =>
    [
        .. from reference in _references.GetOrAdd(assemblyPath, Read)
           where isTarget(reference.To)
           let arrow = new Arrow(reference.From, Outermost(reference.To))
           where arrow.From != arrow.To && IsWritten(arrow.From) && IsWritten(arrow.To)
           select arrow,
    ];

    private static HashSet<(TypeName From, TypeReference To)> Read(string assemblyPath)
    {
        using var module = ModuleDefinition.ReadModule(assemblyPath);
        return [.. module.GetTypes().SelectMany(type => OfType(type).SelectMany(Parts).Distinct(), (type, to) => (Outermost(type), to))];
    }

    private static TypeName Outermost(TypeReference type)
    {
        while (type.DeclaringType is { } outer)
            type = outer;
        return new(type.Namespace, type.Name);
    }

    // Compiler-generated types, such as <PrivateImplementationDetails>, belong to no folder.
    private static bool IsWritten(TypeName type) => !type.Name.StartsWith('<');

    // List<Dictionary<A, B[]>> refers to four types.
    private static IEnumerable<TypeReference> Parts(TypeReference type) => type switch
    {
        GenericInstanceType generic => generic.GenericArguments.SelectMany(Parts).Append(generic.ElementType),
        IModifierType modified => Parts(modified.ElementType).Concat(Parts(modified.ModifierType)),
        FunctionPointerType pointer => pointer.Parameters.SelectMany(p => Parts(p.ParameterType)).Concat(Parts(pointer.ReturnType)),
        TypeSpecification specification => Parts(specification.ElementType),
        GenericParameter => [],
        _ => [type],
    };

    private static IEnumerable<TypeReference> OfType(TypeDefinition type) =>
    [
        .. type.BaseType is { } parent ? [parent] : Array.Empty<TypeReference>(),
        .. type.Interfaces.Select(i => i.InterfaceType),
        .. OfAttributes(type),
        .. OfConstraints(type),
        .. type.Fields.SelectMany(field => OfAttributes(field).Append(field.FieldType)),
        .. type.Properties.SelectMany(OfAttributes),
        .. type.Events.SelectMany(OfAttributes),
        .. type.Methods.SelectMany(OfMethod),
    ];

    private static IEnumerable<TypeReference> OfMethod(MethodDefinition method) =>
    [
        .. OfSignature(method),
        .. OfAttributes(method),
        .. OfAttributes(method.MethodReturnType),
        .. method.Parameters.SelectMany(OfAttributes),
        .. OfConstraints(method),
        .. method.HasBody ? OfBody(method.Body) : [],
    ];

    private static IEnumerable<TypeReference> OfBody(MethodBody body) =>
    [
        .. body.Variables.Select(variable => variable.VariableType),
        .. body.ExceptionHandlers.Select(handler => handler.CatchType).OfType<TypeReference>(),
        .. body.Instructions.SelectMany(OfOperand),
    ];

    private static IEnumerable<TypeReference> OfOperand(Instruction instruction) => instruction.Operand switch
    {
        TypeReference type => [type],
        FieldReference field => [field.DeclaringType, field.FieldType],
        GenericInstanceMethod method => [method.DeclaringType, .. OfSignature(method), .. method.GenericArguments],
        MethodReference method => [method.DeclaringType, .. OfSignature(method)],
        _ => [],
    };

    private static IEnumerable<TypeReference> OfSignature(MethodReference method) =>
        method.Parameters.Select(parameter => parameter.ParameterType).Append(method.ReturnType);

    private static IEnumerable<TypeReference> OfConstraints(IGenericParameterProvider generic) =>
        generic.GenericParameters.SelectMany(parameter => parameter.Constraints).Select(constraint => constraint.ConstraintType);

    private static IEnumerable<TypeReference> OfAttributes(ICustomAttributeProvider annotated) =>
        annotated.CustomAttributes.SelectMany(attribute =>
            attribute.ConstructorArguments.Select(argument => argument.Value).OfType<TypeReference>().Append(attribute.AttributeType));
}
